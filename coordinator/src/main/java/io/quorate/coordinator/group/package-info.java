/**
 * What several coordinators need besides their store: the standby role, and copies of large files.
 */
@NullMarked
package io.quorate.coordinator.group;

import org.jspecify.annotations.NullMarked;
