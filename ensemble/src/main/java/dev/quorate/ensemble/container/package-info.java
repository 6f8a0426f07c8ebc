/** Derives a member's configuration from the variables, files and volumes that were meant for a ZooKeeper image. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.container;
