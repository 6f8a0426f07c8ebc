package dev.quorate.cli.backup;

import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.backup.store.BackupStore;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Lists the backups in a directory or bucket by reading their headers.
 *
 * @param backups by the time of their trees, oldest first
 * @param unreadable a sentence for each file that is named like a backup but is archived, refused or without a valid header
 */
record Catalog(List<Listed> backups, List<String> unreadable) {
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
        backups.sort(Comparator.<Listed>comparingLong(each -> each.header().timeMs())
                .thenComparingLong(each -> each.header().zxid())
                .thenComparingLong(each -> each.header().createdMs()));
        return new Catalog(backups, unreadable);
    }

    static BackupHeader header(BackupStore store, String name) throws IOException {
        byte[] start = store.read(name, 0, BackupHeader.MAX_BYTES);
        return BackupHeader.read(new ByteArrayInputStream(start), store.locate(name));
    }
}
