package dev.quorate.cli.migrate.files;

import dev.quorate.cli.migrate.files.ServerFiles.DataFile;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.TxnLogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Reads the transactions that a running ZooKeeper server appends to its logs after a {@link History} was read. It
 * follows one epoch, because the server may truncate its log or replace it with a snapshot in an election.
 */
public final class LogTail {
    /** The files no longer continue the history that was read. Reading all of them again may succeed. */
    public static final class BrokenException extends IOException {
        BrokenException(String message) {
            super(message);
        }
    }

    private final Path dataDir;
    private final Path dataLogDir;
    /** The value of the file currentEpoch, which an election raises. */
    private final long electedEpoch;

    private final long epoch;
    private long lastZxid;
    private @Nullable Path file;
    /** The position in {@link #file} up to which all records were read. */
    private long offset;

    /** @param epoch that of the server's next transactions */
    public LogTail(History history, long epoch) {
        dataDir = history.files().dataDir();
        dataLogDir = history.files().dataLogDir();
        electedEpoch = history.currentEpoch();
        this.epoch = epoch;
        lastZxid = history.lastZxid();
    }

    public long lastZxid() {
        return lastZxid;
    }

    /** Reads what is complete so far. A record that is being written can look like any damage, and ends the call. */
    public void poll(Consumer<TxnLogEntry> out) throws IOException {
        read(out, false);
    }

    /** Reads the rest, and fails on any damage. The server must have stopped. */
    public void finish(Consumer<TxnLogEntry> out) throws IOException {
        for (DataFile snapshot : read(out, true).snapshots()) {
            if (snapshot.zxid() > lastZxid && Zxid.counter(snapshot.zxid()) != 0) {
                throw new BrokenException(
                        snapshot.path() + " is ahead of the log, which ends at " + Zxid.text(lastZxid));
            }
        }
    }

    private ServerFiles read(Consumer<TxnLogEntry> out, boolean stopped) throws IOException {
        ServerFiles files = ServerFiles.list(dataDir, dataLogDir);
        if (files.readEpoch("currentEpoch") > electedEpoch) {
            throw new BrokenException("ZooKeeper has elected a new leader");
        }
        List<DataFile> logs = files.logs();
        for (int i = 0; i < logs.size(); i++) {
            boolean isLast = i == logs.size() - 1;
            if (isLast || logs.get(i + 1).zxid() > lastZxid + 1) {
                read(logs.get(i).path(), out, isLast && !stopped);
            }
        }
        return files;
    }

    private void read(Path path, Consumer<TxnLogEntry> out, boolean growing) throws IOException {
        if (!path.equals(file)) {
            file = path;
            offset = 0;
        }
        try (var log = new LogFile(path, offset)) {
            for (TxnLogEntry entry = next(log, growing); entry != null; entry = next(log, growing)) {
                long zxid = entry.getHeader().getZxid();
                if (zxid > lastZxid) {
                    requireNext(entry, path);
                    out.accept(entry);
                    lastZxid = zxid;
                }
                offset = log.offset();
            }
        }
    }

    private static @Nullable TxnLogEntry next(LogFile log, boolean growing) throws IOException {
        try {
            return log.next();
        } catch (CliException damage) {
            if (growing) {
                return null;
            }
            throw damage;
        }
    }

    private void requireNext(TxnLogEntry entry, Path path) throws BrokenException {
        long zxid = entry.getHeader().getZxid();
        if (Zxid.epoch(zxid) != epoch) {
            throw new BrokenException("ZooKeeper has elected a new leader");
        } else if (!Zxid.follows(lastZxid, zxid)) {
            throw new BrokenException("ZooKeeper's log has a gap: " + Zxid.text(lastZxid) + " is followed by "
                    + Zxid.text(zxid) + " in " + path);
        } else if (entry.getHeader().getType() == ZooDefs.OpCode.reconfig) {
            throw new BrokenException("ZooKeeper is changing its members");
        }
    }
}
