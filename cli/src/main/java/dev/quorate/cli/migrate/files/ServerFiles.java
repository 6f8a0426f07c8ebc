package dev.quorate.cli.migrate.files;

import dev.quorate.admin.Utf8;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the snapshots and transaction logs of one ZooKeeper server, and reads its epoch files. The lists are those at
 * the time of listing, so {@link #hasChanged} can detect later writes.
 *
 * @param snapshots ascending by zxid
 * @param logs ascending by zxid
 */
public record ServerFiles(Path dataDir, Path dataLogDir, List<DataFile> snapshots, List<DataFile> logs) {
    static final String SUBDIRECTORY = "version-2";

    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.([0-7]?[0-9a-f]{1,15})(\\.gz|\\.snappy)?");
    private static final Pattern LOG = Pattern.compile("log\\.([0-7]?[0-9a-f]{1,15})");

    private static final String STREAMED_SNAPSHOT = "To import a file from ZooKeeper's /commands/snapshot, put it into"
            + " an empty directory as snapshot.ZXID, give that directory to --from, and add --allow-no-log. ZXID is the"
            + " response's header last_zxid without 0x. If that is unknown, use snapshot.0, and the import tells the name";

    /** @param zxid the one in its name */
    public record DataFile(Path path, long zxid, FileTime modified) {}

    /** Each directory is either the one in zoo.cfg, or its {@code version-2}. */
    public static ServerFiles list(Path dataDir, Path dataLogDir) throws IOException {
        if (Files.isRegularFile(dataDir)) {
            throw new CliException(ExitCode.NOT_FOUND, dataDir + " is not a directory. " + STREAMED_SNAPSHOT);
        }
        Path snapshotDir = resolve(dataDir);
        Path logDir = resolve(dataLogDir);
        var files = new ServerFiles(snapshotDir, logDir, list(snapshotDir, SNAPSHOT), list(logDir, LOG));
        if (files.snapshots.isEmpty() && files.logs.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND, dataDir + " holds no snapshot or log of ZooKeeper. " + STREAMED_SNAPSHOT);
        }
        return files;
    }

    private static Path resolve(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new CliException(ExitCode.NOT_FOUND, directory + " is not a directory");
        }
        return Files.notExists(directory.resolve(SUBDIRECTORY)) ? directory : directory.resolve(SUBDIRECTORY);
    }

    private static List<DataFile> list(Path directory, Pattern name) throws IOException {
        var found = new ArrayList<DataFile>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path path : entries.sorted().toList()) {
                Matcher matcher = name.matcher(path.getFileName().toString());
                if (matcher.matches()) {
                    found.add(
                            new DataFile(path, Long.parseLong(matcher.group(1), 16), Files.getLastModifiedTime(path)));
                }
            }
        }
        found.sort(Comparator.comparingLong(DataFile::zxid));
        return found;
    }

    /** Returns whether something has written to the directories since they were listed. */
    public boolean hasChanged() throws IOException {
        return !equals(list(dataDir, dataLogDir));
    }

    /** Returns false for a standalone server. */
    public boolean isOfEnsemble() {
        return Files.exists(dataDir.resolve("currentEpoch"));
    }

    /** Returns the server's id, or null if its file {@code myid} was not copied. */
    public @Nullable String readMyid() throws IOException {
        Path file = dataDir.endsWith(SUBDIRECTORY) ? dataDir.resolveSibling("myid") : dataDir.resolve("myid");
        String id = Files.isReadable(file) ? canonicalId(Utf8.decode(Files.readAllBytes(file))) : "";
        return id.matches("[0-9]+") ? id : null;
    }

    /** Removes the whitespace and the leading zeros that ZooKeeper ignores in a server's id. */
    public static String canonicalId(String text) {
        return text.strip().replaceFirst("^0+(?=.)", "");
    }

    /** Returns the number in {@code currentEpoch} or {@code acceptedEpoch}. A standalone server has neither: 0. */
    long readEpoch(String name) throws IOException {
        Path file = dataDir.resolve(name);
        if (Files.notExists(file)) {
            return 0;
        }
        String text = Utf8.decode(Files.readAllBytes(file)).strip();
        if (!text.matches("[0-9]{1,10}")) {
            throw damaged(file + " does not hold a number"
                    + (text.replace("\0", "").isEmpty() ? ": it is empty, as after a crash" : "")
                    + ". Use another server's files, or a copy without this one, which takes the epoch from the log");
        }
        return Long.parseLong(text);
    }

    static CliException damaged(String message) {
        return new CliException(ExitCode.DAMAGED, message);
    }
}
