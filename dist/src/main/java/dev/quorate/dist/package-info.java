/** Assembles the files of a release from what the other modules built. */
@NullMarked
package dev.quorate.dist;

import org.jspecify.annotations.NullMarked;
