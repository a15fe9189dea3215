/** Looks closely at clusters and hosts, and changes nothing: disks, logs and the diagnosis. */
@NullMarked
package io.quorate.coordinator.service.inspect;

import org.jspecify.annotations.NullMarked;
