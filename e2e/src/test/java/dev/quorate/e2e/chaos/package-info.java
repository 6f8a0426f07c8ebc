/** Faults and changes under client load, with a check of the client history. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.chaos;
