/** Plants bugs in a copy of the server to check that the simulator finds them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.planted;
