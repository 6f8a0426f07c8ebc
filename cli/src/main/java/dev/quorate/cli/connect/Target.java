package dev.quorate.cli.connect;

import org.apache.zookeeper.ZooKeeper;

/** The ensemble that a command works on. Each connection is opened on first use and lasts until {@link #close}. */
public interface Target extends AutoCloseable {
    /** Returns a connected and authenticated session. */
    ZooKeeper zooKeeper() throws InterruptedException;

    /** Returns the members' admin ports. */
    Admin admin();

    @Override
    void close();
}
