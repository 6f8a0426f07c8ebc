package dev.quorate.ensemble.container;

import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.storage.io.ReadOnlyDisk;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a container whose configuration file was not mounted from serving existing data with the defaults, which have
 * no security and no peers. The empty file {@value #MARKER} exists if the data was last opened without such a file.
 */
public final class MissingFileGuard {
    static final String MARKER = "configured-by-variables";

    private MissingFileGuard() {}

    /** Must be called before a member with a configuration file opens its data. */
    public static void startWithFile(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve(MARKER)) && Files.isWritable(dataDir)) {
            Files.delete(dataDir.resolve(MARKER));
        }
    }

    /**
     * Must be called before a member without a configuration file opens its data.
     *
     * @param listedMembers the number of {@code server.N} lines; 0 for a standalone server
     */
    public static void startWithoutFile(Path dataDir, int listedMembers) throws IOException {
        DiskState state = new EpochFile(new ReadOnlyDisk(), dataDir.toString()).peek();
        List<Integer> initial = state == null
                ? List.of()
                : state.owner().initialMembers().stream().map(InitialMember::id).toList();
        if (listedMembers == 0 && initial.size() > 1) {
            throw new UnusableDataDirException(dataDir + " belongs to an ensemble with the initial members "
                    + MemberIds.numbers(initial) + ", and cannot run alone. List the members in ZOO_SERVERS, or mount"
                    + " the configuration file again.");
        }
        var marker = dataDir.resolve(MARKER);
        // No member has opened imported or restored data yet.
        if (state != null && state.boot() > 0 && !Files.exists(marker)) {
            throw new UnusableDataDirException(dataDir + " was last used with a configuration file, and this container"
                    + " has none. Mount the file again. If variables replace it, including its security settings,"
                    + " create this empty file:\n  " + Mounts.ofThisProcess().dockerRun(List.of(dataDir))
                    + " busybox touch " + Mounts.shellWord(marker));
        }
        // The storage reports a directory that is not writable, and makes the new entry durable.
        if (Files.isWritable(Files.createDirectories(dataDir)) && !Files.exists(marker)) {
            Files.createFile(marker);
        }
    }
}
