/** Moves the whole state of the coordinator between SQLite, etcd and backup files. */
@NullMarked
package io.quorate.coordinator.state;

import org.jspecify.annotations.NullMarked;
