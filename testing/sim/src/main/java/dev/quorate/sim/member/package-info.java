/** Runs the server's own member code in virtual time, with crashes, restarts, pauses and drifting clocks. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.member;
