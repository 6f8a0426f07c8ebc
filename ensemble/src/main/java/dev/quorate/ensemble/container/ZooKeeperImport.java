package dev.quorate.ensemble.container;

import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts ZooKeeper's data on the volumes of the drop-in image, before the member starts. It runs {@code quorate
 * import}, which only reads ZooKeeper's files, and which starts over if it was interrupted.
 *
 * <p>The data of an ensemble is never converted here. One server's log may lack acknowledged writes, and a container
 * cannot see the logs of the others.
 *
 * @param number the N of this member
 * @param servers the members that are configured
 */
public record ZooKeeperImport(Mounts mounts, DataFolders folders, int number, List<ServerLine> servers) {
    public static final String VARIABLE = "QUORATE_IMPORT_ZOOKEEPER";

    /**
     * Does nothing unless there is data to convert. What it leaves unconverted, {@link Volumes#check} refuses.
     *
     * @param tool the command line that runs the command-line tool
     */
    public void run(List<String> tool) throws IOException {
        if (!folders.hasAnyData()) {
            System.err.println("WARNING: " + VARIABLE + " is set, but " + folders.data() + " holds no data, so the"
                    + " member starts empty. ZooKeeper's data may be in an anonymous volume of the old container.");
        }
        if (!folders.needsImport() || servers.size() > 1 || lacksMembers() || !folders.hasZooKeeperLog()) {
            return;
        }
        System.err.println("Importing ZooKeeper's data from " + folders.data() + ", because " + VARIABLE + " is set");
        var advice = advice();
        var command = new ArrayList<>(tool);
        command.addAll(advice.standaloneArguments(number));
        int exitCode =
                new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
        if (exitCode != 0) {
            throw new UnusableDataDirException("The import failed with exit code " + exitCode + ". ZooKeeper's files"
                    + " are unchanged. To add an option that the message above names, run the import yourself:\n"
                    + advice.standaloneCommands(number) + "\n" + advice.ending());
        }
    }

    /** Returns why a member does not start on this data, and what to do. */
    String refusal() throws IOException {
        var advice = advice();
        String remedy;
        if (servers.size() > 1) {
            remedy = VARIABLE + " converts only a single server, because one server of an ensemble may lack"
                    + " acknowledged writes.\n" + advice.forEnsemble(number, servers) + "\n" + advice.ending()
                    + (folders.hasZooKeeperLog() ? "" : "\n" + ImportAdvice.missingLog(folders.log()));
        } else if (lacksMembers()) {
            remedy = "The server ran in an ensemble, and this container lists no members. List them in ZOO_SERVERS,"
                    + " even if it was the only one, and set " + VARIABLE + "=true.";
        } else if (folders.hasZooKeeperLog()) {
            remedy = "To convert it at the start, with its sessions, set " + VARIABLE + "=true. ZooKeeper's files stay"
                    + " unchanged.";
        } else {
            remedy = VARIABLE + "=true converts it, but ZooKeeper's transaction log is missing, which has the writes"
                    + " since the last snapshot. It is probably in an anonymous volume of the old container (docker"
                    + " volume ls -f dangling=true): mount it on " + folders.log() + ". If the log is lost, or if no"
                    + " client has ever connected, import the snapshot alone:\n" + advice.standaloneCommands(number)
                    + " --allow-no-log\n" + advice.ending();
        }
        return advice.beginning() + "\n" + remedy;
    }

    /** Like {@link #refusal}, for an image that leaves the conversion to the tools image. */
    String refusalWithoutTool() throws IOException {
        boolean logIsMounted = mounts.isOnVolume(folders.log());
        var source = logIsMounted ? folders : folders.withoutLog();
        var advice = new ImportAdvice(mounts, source, source.imported(), Volumes.user(), false).text(number, servers);
        return logIsMounted || folders.both().size() == 1 || folders.hasZooKeeperLog()
                ? advice
                : advice + "\n" + ImportAdvice.missingLog(folders.log());
    }

    /** Only a server that runs ZooKeeper's quorum protocol writes this file. */
    private boolean lacksMembers() {
        return servers.isEmpty() && Files.exists(folders.data().resolve("version-2/currentEpoch"));
    }

    /** ZooKeeper's log may be on an anonymous volume, where the member's log must not go. */
    private ImportAdvice advice() throws IOException {
        boolean hasSeparateLog = new DataFolders(folders.log(), folders.log()).hasZooKeeperLog();
        return new ImportAdvice(
                mounts,
                hasSeparateLog ? folders : folders.withoutLog(),
                (mounts.isDurable(folders.log()) ? folders : folders.withoutLog()).imported(),
                Volumes.user(),
                true);
    }
}
