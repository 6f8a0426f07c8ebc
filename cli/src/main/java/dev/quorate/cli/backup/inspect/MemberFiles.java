package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.backup.format.TreeContent;
import dev.quorate.cli.backup.history.DirectoryHistory;
import dev.quorate.cli.backup.history.Replay;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.storage.OfflineDataDir;
import dev.quorate.ensemble.storage.io.ReadOnlyDisk;
import dev.quorate.ensemble.storage.log.SegmentFile;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.snapshot.SnapshotReader;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Payload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Verifies and describes a member's data directory, or a single file of it. */
public final class MemberFiles {
    private static final int READ_BYTES = 1 << 20;

    private MemberFiles() {}

    record SnapshotFact(String zxid, @Nullable String time, boolean intact) {
        @Override
        public String toString() {
            return zxid + "  " + (intact ? time : "damaged");
        }
    }

    /** Verifies every checksum, and replays the log from the newest snapshot before {@code sinceMs}. */
    public static Report directory(
            Path dataDir, @Nullable Path dataLogDir, long sinceMs, Terminal terminal, Replay.Listener listener)
            throws IOException {
        OfflineDataDir files = DirectoryHistory.open(dataDir, dataLogDir);
        DiskState state = files.state();
        var report = new Report("data directory")
                .add("id", MemberIds.number(state.owner().memberId()))
                .add("incarnation", Long.toHexString(state.owner().incarnation()))
                .add("acceptedEpoch", state.acceptedEpoch())
                .add("currentEpoch", state.currentEpoch());
        if (state.owner().lossReason() != null) {
            report.add("earlierLoss", DataLoss.describe(state.owner().lossReason()));
        }
        report.damage().addAll(files.damage());
        var range = new HistoryRange(HistoryRange.NO_LIMIT, HistoryRange.NO_LIMIT, sinceMs);
        try {
            DataTree tree = DirectoryHistory.replay(files, dataDir, range, terminal, listener);
            report.addTree(tree).add("members", members(tree));
        } catch (CliException e) {
            report.damage().add(e.getMessage());
        }
        return report.add("clusterId", state.owner().clusterId())
                .add("logAfterZxid", Units.hex(files.log().base().zxid()))
                .add("logSegments", files.log().segments().size())
                .add("tornTail", files.hasTornTail())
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

    private static List<String> members(DataTree tree) {
        Configuration configuration = tree.configuration();
        return configuration == null
                ? List.of()
                : ConfigText.of(configuration)
                        .lines()
                        .filter(line -> line.startsWith("server."))
                        .toList();
    }

    public static Report snapshot(Path file) throws IOException {
        var report = new Report("snapshot");
        try (var content = SnapshotReader.open(new ReadOnlyDisk(), file.toString())) {
            SnapshotCodec.Reader reader = TreeContent.reader();
            for (long offset = 0; !content.atEnd(); ) {
                Payload bytes = content.read(offset, READ_BYTES);
                reader.accept(bytes.bytes());
                offset += bytes.size();
            }
            DataTree tree = reader.finish();
            report.addTree(tree).add("members", members(tree));
        } catch (SnapshotReader.CorruptSnapshotException | MalformedPacketException e) {
            report.damage().add(String.valueOf(e.getMessage()));
        } catch (UnknownFeatureLevelException e) {
            throw TreeContent.tooNew(file.toString(), e);
        }
        return report;
    }

    /** @param printer receives the transactions, whose outcomes are not known without the tree */
    public static Report segment(Path file, @Nullable LogPrinter printer) throws IOException {
        SegmentFile.Summary summary = SegmentFile.read(new ReadOnlyDisk(), file.toString(), entry -> {});
        if (printer != null) {
            var previous = new AtomicLong(summary.base().zxid());
            SegmentFile.read(
                    new ReadOnlyDisk(),
                    file.toString(),
                    entry -> printer.print(previous.getAndSet(entry.zxid()), entry, decode(entry, file), null));
        }
        var report = new Report("log segment")
                .add("logAfterZxid", Units.hex(summary.base().zxid()))
                .add("zxid", Units.hex(summary.end().zxid()))
                .add("time", Report.time(summary.end().timeMs()))
                .add("transactions", summary.entries());
        if (summary.invalidAt() >= 0) {
            report.damage()
                    .add(file + " is invalid from byte " + summary.invalidAt()
                            + ". Inspect the data directory to tell damage from a harmless torn write");
        }
        return report;
    }

    private static Txn decode(Entry entry, Path file) {
        try {
            return TxnCodec.decode(entry.payload());
        } catch (MalformedPacketException e) {
            throw TreeContent.tooNew(file.toString(), e);
        }
    }
}
