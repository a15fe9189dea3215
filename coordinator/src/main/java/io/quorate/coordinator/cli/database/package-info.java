/** The commands that maintain the databases of a cluster. */
@NullMarked
package io.quorate.coordinator.cli.database;

import org.jspecify.annotations.NullMarked;
