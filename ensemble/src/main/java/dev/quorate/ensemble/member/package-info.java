/**
 * Runs the protocol and the data tree as a server. {@code Member} wires the parts and drives them from one event loop.
 * All I/O, time and randomness go through the interfaces in {@code port}, so the same code runs in the simulator. This
 * package starts no thread.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member;
