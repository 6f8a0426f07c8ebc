/** Implements the clock and randomness ports with the facilities of the operating system. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.system;
