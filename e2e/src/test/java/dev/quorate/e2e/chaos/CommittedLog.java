package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.storage.FileStorage;
import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reassembles an ensemble's committed log from the disks of stopped members, by following each transaction's
 * predecessor back from a committed zxid. A transaction has the same predecessor on every disk, and every predecessor
 * of a committed transaction is committed.
 */
final class CommittedLog {
    private final Map<Long, Link> links = new HashMap<>();

    /** A log entry and the zxid of its predecessor. */
    private record Link(long previous, Entry entry) {}

    /**
     * Reads the whole log of a stopped member, from a copy of its directory.
     *
     * @param id the member's id
     * @param data its data directory
     * @param scratch where the copy is made
     * @throws IllegalStateException if the log has holes
     */
    void add(int id, Path data, Path scratch) throws IOException {
        Path copy = Files.createTempDirectory(scratch, "disk");
        Folders.copy(data, copy);
        var settings = new StorageSettings(
                copy.toString(), copy.toString(), id, "", "", false, StorageSettings.Limits.DEFAULT, () -> 1);
        var storage = FileStorage.open(
                new NioDisk(),
                new LogExecutor() {
                    @Override
                    public void execute(Runnable task) {
                        task.run();
                    }

                    @Override
                    public void close() {
                        // Every task has run.
                    }
                },
                Runnable::run,
                settings);
        RecoveredState recovered = storage.identity().recovered();
        if (!recovered.holes().isEmpty()) {
            throw new IllegalStateException(data + " lacks " + recovered.holes());
        }
        long previous = recovered.floorZxid();
        for (Entry entry : entries(storage, recovered)) {
            var link = new Link(previous, entry);
            Link known = links.putIfAbsent(entry.zxid(), link);
            assertThat(known == null || known.equals(link))
                    .as("member %d has %s, another member has %s", id, link, known)
                    .isTrue();
            previous = entry.zxid();
        }
        storage.close();
        Folders.delete(copy);
    }

    /** Returns the log from its start up to the given committed zxid. */
    List<Entry> upTo(long zxid) {
        List<Entry> entries = new ArrayList<>();
        for (long at = zxid; at != Zxid.NONE; ) {
            Link link = links.get(at);
            if (link == null) {
                throw new IllegalStateException("Transaction " + Zxid.text(at) + " is on no disk");
            }
            entries.add(link.entry);
            at = link.previous;
        }
        return entries.reversed();
    }

    @SuppressWarnings("unchecked") // The listener's only generic argument is a list of entries.
    private static List<Entry> entries(FileStorage storage, RecoveredState recovered) {
        List<Entry> read = new ArrayList<>();
        storage.setListener((Storage.Listener) Proxy.newProxyInstance(
                Storage.Listener.class.getClassLoader(),
                new Class<?>[] {Storage.Listener.class},
                (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "onRecordsRead" -> read.addAll((List<Entry>) arguments[1]);
                        case "onFailure" ->
                            throw new IllegalStateException("" + arguments[0], (Exception) arguments[1]);
                        default -> throw new IllegalStateException("Unexpected call of " + method);
                    }
                    return null;
                }));
        storage.readRecords(1, recovered.floorZxid(), recovered.lastZxid(), Integer.MAX_VALUE);
        return read;
    }
}
