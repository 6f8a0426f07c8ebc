package dev.quorate.cli.migrate.files;

import dev.quorate.cli.migrate.files.ServerFiles.DataFile;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.zookeeper.server.TxnLogEntry;
import org.jspecify.annotations.Nullable;

/** Replays one server's logs over its newest complete snapshot, and refuses a history with a hole. */
final class Replay {
    private final ServerFiles files;
    private final History.Waivers waivers;
    private final List<String> notes = new ArrayList<>();

    /** The transactions that the snapshots prove to exist, and that the replay has not reached, with the proof. */
    private final NavigableMap<Long, Path> expected = new TreeMap<>();

    private SnapshotFile snapshot = new SnapshotFile(new ZooKeeperState(), 0, null);
    private boolean hasSnapshot;
    private long snapshotZxid;
    private long lastZxid;

    /** A log that ended with a torn record, if no transaction has been applied since. */
    private @Nullable Path tornLog;

    /** The zxid since which every digest has been wrong; 0 if the last one was right. */
    private long wrongDigestZxid;

    Replay(ServerFiles files, History.Waivers waivers) {
        this.files = files;
        this.waivers = waivers;
    }

    History run() throws IOException {
        if (files.logs().isEmpty() && !waivers.noLog()) {
            throw ServerFiles.damaged("The transaction log is missing: " + files.dataLogDir() + " has no log file."
                    + " Name the server's dataLogDir with --from-log. If the snapshot is all there is, add"
                    + " --allow-no-log");
        }
        loadSnapshot();
        List<DataFile> logs = files.logs();
        for (int i = 0; i < logs.size(); i++) {
            boolean isLast = i == logs.size() - 1;
            if (isLast || logs.get(i + 1).zxid() > snapshotZxid + 1) {
                replay(logs.get(i), isLast);
            }
        }
        checkComplete();
        if (snapshot.state().lacksSystemZnode()) {
            notes.add("Added /zookeeper, which ZooKeeper's tree lacks");
        }
        int orphans = snapshot.state().finishReplay(lastZxid);
        if (orphans > 0) {
            notes.add("Dropped " + Units.count(orphans, "ephemeral znode") + " without a session, as ZooKeeper would");
        }
        long currentEpoch = Math.max(files.readEpoch("currentEpoch"), Zxid.epoch(lastZxid));
        long acceptedEpoch = Math.max(files.readEpoch("acceptedEpoch"), currentEpoch);
        return new History(files, snapshot.state(), lastZxid, currentEpoch, acceptedEpoch, notes);
    }

    private void loadSnapshot() throws IOException {
        for (DataFile file : files.snapshots().reversed()) {
            SnapshotFile loaded = SnapshotFile.read(file.path());
            if (loaded == null) {
                notes.add("Skipped " + file.path() + ", which is incomplete");
                expect(file.zxid(), file.path());
                continue;
            }
            snapshot = loaded;
            hasSnapshot = true;
            snapshotZxid = file.zxid();
            lastZxid = file.zxid();
            expect(loaded.highestZxid(), file.path());
            if (loaded.digest() != null) {
                expect(loaded.digest().zxid(), file.path());
            }
            expected.headMap(lastZxid, true).clear();
            compareSnapshotDigest();
            return;
        }
    }

    private void expect(long zxid, Path proof) {
        if (Zxid.counter(zxid) != 0) { // the start of an epoch is no transaction
            expected.put(zxid, proof);
        }
    }

    private void replay(DataFile file, boolean isLast) throws IOException {
        try (var log = new LogFile(file.path())) {
            long lastInFile = 0;
            for (TxnLogEntry entry = log.next(); entry != null; entry = log.next()) {
                lastInFile = entry.getHeader().getZxid();
                apply(entry, file.path());
            }
            // A server that restarts after a crash leaves the torn record, and takes a snapshot just before it.
            if (log.isTorn() && (isLast || lastInFile != snapshotZxid)) {
                tornLog = file.path();
            }
        } catch (CliException damage) {
            // The end of a log that is being written can look like anything. The caller checks hasChanged() too.
            if (!isLast || Files.getLastModifiedTime(file.path()).equals(file.modified())) {
                throw damage;
            }
        }
    }

    private void apply(TxnLogEntry entry, Path file) {
        long zxid = entry.getHeader().getZxid();
        // A follower may log a transaction again when it resynchronizes.
        if (zxid <= snapshotZxid || (zxid <= lastZxid && Zxid.epoch(zxid) == Zxid.epoch(lastZxid))) {
            return;
        }
        if (zxid != lastZxid + 1) {
            checkStartsEpoch(zxid, file);
        }
        tornLog = null;
        try {
            snapshot.state().apply(entry);
        } catch (RuntimeException e) {
            throw ServerFiles.damaged(
                    "Transaction " + Zxid.text(zxid) + " in " + file + " is invalid: " + CliException.describe(e));
        }
        lastZxid = zxid;
        expected.remove(zxid);
        compareSnapshotDigest();
        if (entry.getDigest() != null) {
            compareDigest(entry.getDigest().getVersion(), entry.getDigest().getTreeDigest());
        }
    }

    private void checkStartsEpoch(long zxid, Path file) {
        if (tornLog != null) {
            throw ServerFiles.damaged(tornLog + " ends with a torn record, but the history continues at "
                    + Zxid.text(zxid) + ". Use another server's files");
        }
        if (!hasSnapshot && lastZxid == 0 && zxid != Zxid.of(1, 1)) {
            throw ServerFiles.damaged(files.dataDir() + " has no complete snapshot, and the log starts only at "
                    + Zxid.text(zxid) + ". --from must name the server's dataDir");
        }
        if (!Zxid.follows(lastZxid, zxid)) {
            throw ServerFiles.damaged("The history has a gap: " + Zxid.text(lastZxid) + " is followed by "
                    + Zxid.text(zxid) + " in " + file + ". A log is missing or incomplete");
        }
    }

    private void compareSnapshotDigest() {
        SnapshotFile.Digest digest = snapshot.digest();
        if (digest != null && digest.zxid() == lastZxid && lastZxid != 0) {
            compareDigest(digest.version(), digest.value());
        }
    }

    /** The digest covers the whole tree, so only the last comparison decides. The tree is fuzzy at first. */
    private void compareDigest(int version, long digest) {
        if (version != Transactions.DIGEST_VERSION || lastZxid < snapshot.highestZxid()) {
            return;
        }
        if (digest == snapshot.state().tree().getTreeDigest()) {
            wrongDigestZxid = 0;
        } else if (wrongDigestZxid == 0) {
            wrongDigestZxid = lastZxid;
        }
    }

    /** The name has the zxid at which the snapshot began, which only the user can know. */
    private String streamedSnapshotAdvice() {
        if (!files.logs().isEmpty() || files.snapshots().size() > 1) {
            return "";
        }
        String name = String.valueOf(files.snapshots().getFirst().path().getFileName());
        return ". If the file is from ZooKeeper's /commands/snapshot, rename it to "
                + name.replaceFirst("\\.\\p{XDigit}+", "." + Long.toHexString(expected.lastKey()))
                + ". It may lack some of the writes that ZooKeeper applied while it took the snapshot";
    }

    private void checkComplete() {
        if (!hasSnapshot && lastZxid == 0) {
            throw ServerFiles.damaged(files.dataDir() + " has no complete snapshot, and there is no transaction");
        }
        if (!expected.isEmpty()) {
            throw ServerFiles.damaged(
                    "A log is missing or incomplete: " + expected.lastEntry().getValue()
                            + " refers to transaction " + Zxid.text(expected.lastKey()) + ", which is in no log in "
                            + files.dataLogDir() + streamedSnapshotAdvice());
        }
        if (wrongDigestZxid != 0) {
            String finding = "The tree of " + files.dataDir() + " does not match ZooKeeper's digest from transaction "
                    + Zxid.text(wrongDigestZxid) + " on";
            if (!waivers.wrongDigest()) {
                throw ServerFiles.damaged(finding + ". Use another server's files. If ZooKeeper itself reports this"
                        + " mismatch on all servers, add --allow-wrong-digest");
            }
            notes.add(finding);
        }
        if (tornLog != null) {
            notes.add("Ignored the torn record at the end of " + tornLog + ", which this server never acknowledged");
        }
    }
}
