package dev.quorate.cli.backup.inspect;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.backup.history.DirectoryHistory;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.DamagedDataException;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.offline.OfflineSegment;
import dev.quorate.ensemble.offline.OfflineTree;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Verifies and describes a member's data directory, or a single file of it. */
public final class MemberFiles {
    private MemberFiles() {}

    record SnapshotFact(String zxid, @Nullable String time, boolean intact) {
        @Override
        public String toString() {
            return zxid + "  " + (intact ? time : "damaged");
        }
    }

    /** Verifies every checksum, and replays the log from the newest snapshot before {@code sinceMs}. */
    public static Report directory(
            Path dataDir, @Nullable Path dataLogDir, long sinceMs, Terminal terminal, HistoryReplay.Listener listener)
            throws IOException {
        OfflineDataDir files = DirectoryHistory.open(dataDir, dataLogDir);
        OfflineDataDir.Owner owner = files.owner();
        var report = new Report("data directory")
                .add("id", owner.number())
                .add("incarnation", Long.toHexString(owner.incarnation()))
                .add("acceptedEpoch", owner.acceptedEpoch())
                .add("currentEpoch", owner.currentEpoch());
        if (owner.earlierLoss() != null) {
            report.add("earlierLoss", owner.earlierLoss());
        }
        report.damage().addAll(files.damage());
        var request = new HistoryRequest(null, null, sinceMs);
        try {
            report.addTree(DirectoryHistory.replay(files, dataDir, request, terminal, listener));
        } catch (CliException e) {
            report.damage().add(e.getMessage());
        }
        return report.add("clusterId", owner.clusterId())
                .add("logAfterZxid", Units.hex(files.log().afterZxid()))
                .add("logSegments", files.log().segments())
                .add("tornTail", files.log().hasTornTail())
                .add(
                        "snapshots",
                        files.snapshots().stream().map(MemberFiles::fact).toList());
    }

    private static SnapshotFact fact(OfflineDataDir.Snapshot snapshot) {
        return new SnapshotFact(
                Units.hex(snapshot.zxid()),
                snapshot.intact() ? Report.time(snapshot.timeMs()) : null,
                snapshot.intact());
    }

    public static Report snapshot(Path file) throws IOException, DataConflictException {
        var report = new Report("snapshot");
        try {
            report.addTree(OfflineTree.readSnapshotFile(file));
        } catch (DamagedDataException e) {
            report.damage().add(String.valueOf(e.getMessage()));
        }
        return report;
    }

    /** @param printer receives the transactions, whose outcomes are not known without the tree */
    public static Report segment(Path file, @Nullable LogPrinter printer) throws IOException, DataConflictException {
        var segment = OfflineSegment.read(file, printer == null ? null : printer::onTxn);
        var report = new Report("log segment")
                .add("logAfterZxid", Units.hex(segment.afterZxid()))
                .add("zxid", Units.hex(segment.lastZxid()))
                .add("time", Report.time(segment.lastTimeMs()))
                .add("transactions", segment.transactions());
        if (segment.invalidAt() >= 0) {
            report.damage()
                    .add(file + " is invalid from byte " + segment.invalidAt()
                            + ". Inspect the data directory to tell damage from a harmless torn write");
        }
        return report;
    }
}
