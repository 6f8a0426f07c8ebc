/** Simulated clients, their workload and their recorded history. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.client;
