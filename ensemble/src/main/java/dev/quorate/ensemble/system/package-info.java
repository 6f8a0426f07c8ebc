/**
 * Implements the member's {@code Clock} and {@code RandomSource} interfaces with the facilities of the operating
 * system, and deals with the process itself.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.system;
