/** Maintains the databases of the members, on command and by the schedule in the cluster file. */
@NullMarked
package io.quorate.coordinator.service.maintain;

import org.jspecify.annotations.NullMarked;
