/** Invariants that are checked at every step of a run. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.check;
