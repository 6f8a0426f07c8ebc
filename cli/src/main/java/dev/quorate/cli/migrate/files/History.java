package dev.quorate.cli.migrate.files;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/**
 * The verified state of one ZooKeeper server after its last transaction.
 *
 * @param currentEpoch the epoch of the last leader that the server was in sync with
 * @param acceptedEpoch the highest epoch that the server has heard of
 * @param notes what was tolerated while reading
 */
public record History(
        ServerFiles files,
        ZooKeeperState state,
        long lastZxid,
        long currentEpoch,
        long acceptedEpoch,
        List<String> notes) {
    /** The order of ZooKeeper's elections. Among a majority, the last history has every committed transaction. */
    public static final Comparator<History> OLDEST_FIRST =
            Comparator.comparingLong(History::currentEpoch).thenComparingLong(History::lastZxid);

    /**
     * The checks that the administrator has waived.
     *
     * @param noLog a snapshot without any log is complete
     * @param wrongDigest a digest that does not match is only noted
     */
    public record Waivers(boolean noLog, boolean wrongDigest) {}

    /** Reads the files, and never writes to them. */
    public static History read(ServerFiles files, Waivers waivers) throws IOException {
        return new Replay(files, waivers).run();
    }
}
