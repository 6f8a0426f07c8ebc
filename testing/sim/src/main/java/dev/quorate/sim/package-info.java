/**
 * A deterministic simulator. It runs the server's own members in one thread over a simulated network, disk and clock,
 * injects faults, checks invariants after every step and checks the client history at the end.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim;
