/**
 * Simulated links between members. A connection delivers in order, but can be delayed, partitioned in one or both
 * directions, left half-open, or reset. Data from an old connection never arrives after a new one is up.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.network;
