/** Tests of the invariant checkers. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.check;
