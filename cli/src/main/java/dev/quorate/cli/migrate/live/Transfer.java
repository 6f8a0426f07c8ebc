package dev.quorate.cli.migrate.live;

import java.io.IOException;
import java.time.Duration;

/** A verified copy of ZooKeeper's tree in Quorate, and the way in which it gets ZooKeeper's last transactions. */
interface Transfer extends AutoCloseable {
    /** Returns when ZooKeeper serves no client and Quorate has its whole history, so that only the commit is left. */
    void cutOver() throws IOException, InterruptedException;

    /** Returns the time since ZooKeeper has stopped committing writes. */
    Duration pause();

    /** Returns the clients that ZooKeeper had. Valid after the cut-over. */
    SourceClients clients();

    /** Returns the zxid at which ZooKeeper's history ends. Valid after the cut-over. */
    long finalZxid();

    @Override
    void close();
}
