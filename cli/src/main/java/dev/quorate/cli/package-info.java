/** The command-line tool {@code quorate}. */
@NullMarked
package dev.quorate.cli;

import org.jspecify.annotations.NullMarked;
