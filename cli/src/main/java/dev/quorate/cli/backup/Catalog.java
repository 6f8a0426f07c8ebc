package dev.quorate.cli.backup;

import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.backup.store.BackupStore;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/**
 * Lists the backups in a directory or bucket by reading their headers.
 *
 * @param backups by the time of their trees, oldest first
 * @param unreadable a sentence for each file that is named like a backup but is archived, refused or without a valid header
 */
record Catalog(List<Listed> backups, List<String> unreadable) {
    /** The host that wrote a backup may be this far ahead of this one without either clock being wrong. */
    private static final long CLOCK_SKEW_MS = 3_600_000;

    record Listed(BackupStore.Item item, BackupHeader header) {}

    static Catalog of(BackupStore store) throws IOException {
        var backups = new ArrayList<Listed>();
        var unreadable = new ArrayList<String>();
        var refusals = new ArrayList<CliException>();
        for (BackupStore.Item item : store.list()) {
            try {
                backups.add(new Listed(item, header(store, item.name())));
            } catch (CliException e) {
                switch (e.exitCode()) {
                    case NOT_FOUND -> {} // deleted meanwhile
                    case DAMAGED, CONFLICT -> unreadable.add(e.getMessage());
                    case DENIED, FAILED -> refusals.add(e);
                    default -> throw e;
                }
            } catch (IOException e) {
                refusals.add(new CliException(
                        ExitCode.FAILED,
                        "Cannot read " + store.locate(item.name()) + ": " + CliException.describe(e),
                        e));
            }
        }
        // One file may have another owner or KMS key. If all are refused, a permission is missing.
        if (backups.isEmpty() && !refusals.isEmpty()) {
            throw refusals.getFirst();
        }
        refusals.forEach(refusal -> unreadable.add(refusal.getMessage()));
        return new Catalog(oldestFirst(backups, System.currentTimeMillis()), unreadable);
    }

    /**
     * Sorts by the time of the trees, because an ensemble that is created again repeats its zxids. A backup never comes
     * before one that it succeeds, though, or a leader's wrong clock would make a prune delete the newer one.
     */
    static List<Listed> oldestFirst(List<Listed> backups, long nowMs) {
        var timesMs = new HashMap<Listed, Long>();
        for (Listed each : backups) {
            long timeMs = each.header().timeMs();
            for (Listed other : backups) {
                if (succeeds(each.header(), other.header(), nowMs)) {
                    timeMs = Math.max(timeMs, other.header().timeMs());
                }
            }
            timesMs.put(each, timeMs);
        }
        return backups.stream()
                .sorted(Comparator.<Listed>comparingLong(each -> Objects.requireNonNull(timesMs.get(each)))
                        .thenComparingLong(each -> each.header().zxid())
                        .thenComparingLong(each -> each.header().createdMs()))
                .toList();
    }

    /** A file that claims to be written in the future was written before any other with a higher zxid. */
    private static boolean succeeds(BackupHeader backup, BackupHeader other, long nowMs) {
        return backup.zxid() > other.zxid()
                && (backup.createdMs() >= other.createdMs() || other.createdMs() > nowMs + CLOCK_SKEW_MS)
                && backup.clusterId().equals(other.clusterId());
    }

    static BackupHeader header(BackupStore store, String name) throws IOException {
        byte[] start = store.read(name, 0, BackupHeader.MAX_BYTES);
        return BackupHeader.read(new ByteArrayInputStream(start), store.locate(name));
    }
}
