package dev.quorate.ensemble.container;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.io.ReadOnlyDisk;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Keeps a new member whose file forbids a standalone server, but has lost its {@code server.N} lines, from bootstrapping
 * a tree of its own. It is no rule of the configuration, because a restore reads the same file before there is data.
 */
public final class MissingLinesGuard {
    private MissingLinesGuard() {}

    /** Must be called before the member opens its data. */
    public static void check(Config config) throws ConfigException, IOException {
        Path dataDir = config.get(Settings.DATA_DIR);
        if (config.lacksServerLines() && wouldBootstrap(dataDir)) {
            throw new ConfigException("standaloneEnabled=false, but there is no server.N line, and " + dataDir
                    + " has no data. This member would serve a tree of its own, so a lock could have a holder on each"
                    + " host. Add the lines, or remove standaloneEnabled=false to run a single server");
        }
    }

    /** A start that found no quorum has left an epoch file, but no data. A member that lost its data never bootstraps. */
    private static boolean wouldBootstrap(Path dataDir) throws IOException {
        DiskState state = new EpochFile(new ReadOnlyDisk(), dataDir.toString()).peek();
        return state == null || (state.currentEpoch() == 0 && state.owner().lossReason() == null);
    }
}
