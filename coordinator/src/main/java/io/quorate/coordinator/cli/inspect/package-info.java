/** The commands that show disks, and diagnose a cluster. */
@NullMarked
package io.quorate.coordinator.cli.inspect;

import org.jspecify.annotations.NullMarked;
