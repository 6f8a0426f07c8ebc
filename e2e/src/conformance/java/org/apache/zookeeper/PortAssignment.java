package org.apache.zookeeper;

import dev.quorate.testkit.FreePorts;

/** Replaces the class of this name in ZooKeeper's tests, whose fixed range would let only one class run at a time. */
public final class PortAssignment {
    private PortAssignment() {}

    public static int unique() {
        return FreePorts.next();
    }
}
