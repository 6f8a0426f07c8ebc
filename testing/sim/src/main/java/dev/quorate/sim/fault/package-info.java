/** The kinds of faults, their frequency in a run, and counts of those that were injected. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.fault;
