/** The deterministic core: virtual time, seeded random streams, and a trace whose hash identifies a run. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.kernel;
