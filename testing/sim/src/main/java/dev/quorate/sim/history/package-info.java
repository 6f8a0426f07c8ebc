/**
 * Records of client operations, and a checker that replays them on a model of the tree. This package does not depend on
 * the simulator, and the tests with real processes use it too.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.sim.history;
