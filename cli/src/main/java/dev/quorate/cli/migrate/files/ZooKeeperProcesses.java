package dev.quorate.cli.migrate.files;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * Refuses to import a data directory that a running ZooKeeper server on this Linux host uses. It searches the
 * processes, because ZooKeeper locks no file and an idle server changes none.
 */
public final class ZooKeeperProcesses {
    private static final List<String> MAIN_CLASSES = List.of(
            "org.apache.zookeeper.server.quorum.QuorumPeerMain", "org.apache.zookeeper.server.ZooKeeperServerMain");

    private ZooKeeperProcesses() {}

    /** Fails if a running server has these files in its {@code dataDir}. */
    public static void requireNoneUses(ServerFiles files) {
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            if (uses(Path.of("/proc", Long.toString(process.pid())), files)) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "ZooKeeper is running on " + files.dataDir() + ", as process " + process.pid()
                                + ". Stop it first, or its later writes are lost");
            }
        }
    }

    private static boolean uses(Path process, ServerFiles files) {
        try {
            // ProcessHandle cuts the command line off before the end of ZooKeeper's class path.
            List<String> words = List.of(
                    new String(Files.readAllBytes(process.resolve("cmdline")), StandardCharsets.UTF_8).split("\0"));
            if (words.size() < 2 || !MAIN_CLASSES.contains(words.get(words.size() - 2))) {
                return false;
            }
            Path workingDir = process.resolve("cwd");
            String dataDir =
                    ConfigReview.lines(workingDir.resolve(words.getLast())).get("dataDir");
            return dataDir != null
                    && Files.isSameFile(workingDir.resolve(dataDir).resolve(ServerFiles.SUBDIRECTORY), files.dataDir());
        } catch (IOException | ConfigException | InvalidPathException notVisible) {
            return false;
        }
    }
}
