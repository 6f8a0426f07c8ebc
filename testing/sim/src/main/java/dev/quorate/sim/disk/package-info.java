/** A simulated disk that loses unsynced data, and a simulated log thread. The server's storage code runs on both. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.disk;
