/** The commands that print configurations for other programs. */
@NullMarked
package io.quorate.coordinator.cli.export;

import org.jspecify.annotations.NullMarked;
