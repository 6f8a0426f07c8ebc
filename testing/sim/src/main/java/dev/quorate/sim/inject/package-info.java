/** Injects the enabled faults into the members, disks, network and clients of a run. */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.inject;
