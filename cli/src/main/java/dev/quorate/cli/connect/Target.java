package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;

/** The ensemble that a command works on. Each connection is opened on first use and lasts until {@link #close}. */
public interface Target extends AutoCloseable {
    /** Returns the picocli mixins for the connection options of a command that uses these ports. */
    List<Object> options(boolean clientPort, boolean adminPort);

    /** Returns a connected and authenticated session. */
    ZooKeeper zooKeeper() throws InterruptedException;

    /** Closes the session if it is over, so that {@link #zooKeeper} opens a new one. */
    void dropEndedSession();

    /** Returns the members' admin ports. */
    Admin admin();

    /** Returns how long a command waits for one response. */
    Duration timeout();

    /** Returns what explains the denials of a session from {@link #zooKeeper}. */
    Denials denials(ZooKeeper session, KnownTenants tenants);

    /** Names the session's chroot, if it has one, in a failure that is about a path. */
    default CliException withChroot(CliException failure) throws InterruptedException {
        return failure;
    }

    /** Returns the admin ports for a command that may lack the options for them. It fails if the user has named none. */
    default Admin impliedAdmin() {
        return admin();
    }

    /** Returns how the user starts another command on this ensemble, for advice in messages. */
    default String commandLine(String command) {
        return "quorate " + command;
    }

    @Override
    void close();
}
