/** Finds and checks the volumes of a container that starts like one of ZooKeeper's images. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.container;
