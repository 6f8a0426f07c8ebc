package dev.quorate.sim.member;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.storage.FileStorage;
import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.sim.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Loads the trees on a copy of a member's disk: the current one, and the disputed one in quarantine. */
public final class StoredTrees {
    private static final String DISPUTED = "/disputed";

    private StoredTrees() {}

    /** Whether one of them reaches this zxid, and is free of the planted corruption. */
    public static boolean haveRightTree(SimContext context, SimMember member, long zxid) {
        // Opening the current history completes an interrupted move into quarantine, so it comes first.
        SimDisk disk = member.disk().copy();
        return Stream.of("", DISPUTED)
                .map(folder -> load(context, member, disk, folder))
                .anyMatch(tree -> tree.lastZxid() >= zxid && !TreeCorruption.isIn(tree));
    }

    public static void removeQuarantine(SimMember member) {
        member.disk().removeTree(SimProcess.DATA_DIR + DISPUTED);
        member.disk().removeTree(SimProcess.LOG_DIR + DISPUTED);
    }

    private static DataTree load(SimContext context, SimMember member, SimDisk disk, String folder) {
        var settings = new StorageSettings(
                SimProcess.DATA_DIR + folder,
                SimProcess.LOG_DIR + folder,
                member.id(),
                "",
                "",
                false,
                context.settings().limits(),
                () -> 1);
        var tasks = new Tasks();
        var replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
        replica.beginLoading();
        try {
            FileStorage storage = FileStorage.open(disk, tasks, tasks::execute, settings);
            storage.setListener(loaderOf(replica));
            storage.load();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        tasks.close();
        return replica.tree();
    }

    /** A proxy, because a load uses few of the listener's methods. */
    private static Storage.Listener loaderOf(Replica replica) {
        Class<?>[] types = {Storage.Listener.class};
        return (Storage.Listener) Proxy.newProxyInstance(types[0].getClassLoader(), types, (proxy, method, values) -> {
            switch (method.getName()) {
                case "onSnapshotChunkLoaded" -> replica.loadSnapshot((Payload) values[0]);
                case "onSnapshotLoaded" -> {
                    boolean linked = false;
                    while (!linked) {
                        linked = replica.linkSnapshot();
                    }
                    ((Runnable) values[0]).run();
                }
                case "onEntriesLoaded" ->
                    replica.loadEntries(((List<?>) values[0])
                            .stream().map(Entry.class::cast).toList());
                case "onLoaded" -> replica.endLoading((Long) values[0]);
                default -> throw new IllegalStateException(method.getName() + Arrays.toString(values));
            }
            return null;
        });
    }

    /** Stands for both the log thread and the loop. */
    private static final class Tasks implements LogExecutor {
        private final ArrayDeque<Runnable> queue = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            queue.add(task);
        }

        @Override
        public void close() {
            while (!queue.isEmpty()) {
                queue.remove().run();
            }
        }
    }
}
