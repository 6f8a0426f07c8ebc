package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.Segment;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Names, creates and deletes the directories of each history in a data directory. A history is a transaction log with
 * its snapshots, and has a directory for each of the two. They are the same directory if {@code dataLogDir} equals
 * {@code dataDir}.
 *
 * <pre>
 * dataDir/
 *   lock                      locked while a process uses the directory
 *   epoch.0, epoch.1          the epoch file, which names the current history N
 *   lives                     the disk watermarks of the other members
 *   server-lines              the lines of the config file that are not an edit
 *   history-N/                N is decimal
 *     snapshot-ZXID           16 hex digits
 *     snapshot.tmp            a snapshot that is being written
 *     snapshot.damaged        the last damaged snapshot, kept for inspection
 *     log-is-in-dataLogDir    present only with a separate dataLogDir
 *     epoch.0, epoch.1        present only in a quarantined history
 *   disputed/                 see {@link DisputedHistory}; has the layout of a dataDir
 * dataLogDir/
 *   lock
 *   history-N/
 *     log-NUMBER              a log segment; 16 hex digits
 *   disputed/
 * </pre>
 */
public record DataDirLayout(Disk disk, String dataDir, String dataLogDir) {
    private static final String PREFIX = "history-";
    /** An empty marker file in the snapshot directory of a history whose log is in a separate {@code dataLogDir}. */
    public static final String SEPARATE_LOG_MARKER = "log-is-in-dataLogDir";

    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{1,18}");

    DataDirLayout(Disk disk, StorageSettings settings) {
        this(disk, settings.dataDir(), settings.dataLogDir());
    }

    public String logDir(long history) {
        return dataLogDir + "/" + PREFIX + history;
    }

    public String snapshotDir(long history) {
        return dataDir + "/" + PREFIX + history;
    }

    /** Returns the distinct root directories. */
    List<String> roots() {
        return isSingleRoot() ? List.of(dataDir) : List.of(dataDir, dataLogDir);
    }

    /** Returns the numbers of all histories that have a directory. */
    TreeSet<Long> histories() throws IOException {
        TreeSet<Long> numbers = new TreeSet<>();
        for (String root : roots()) {
            for (String name : disk.list(root)) {
                if (NAME.matcher(name).matches()) {
                    numbers.add(Long.valueOf(name.substring(PREFIX.length())));
                }
            }
        }
        return numbers;
    }

    /** Returns true if the log is where the current settings expect it: in {@code dataLogDir} or in {@code dataDir}. */
    public boolean isLogInPlace(long history) throws IOException {
        return isSingleRoot()
                ? !disk.list(snapshotDir(history)).contains(SEPARATE_LOG_MARKER)
                : disk.list(dataLogDir).contains(PREFIX + history);
    }

    /** Returns true if {@code dataLogDir} holds a stale log, and the newest segment is in {@code dataDir}. */
    boolean hasStaleLog(long history, long newestSegment) throws IOException {
        String newest = Segment.name(newestSegment);
        return !disk.list(logDir(history)).contains(newest)
                && disk.list(snapshotDir(history)).contains(newest);
    }

    private boolean isSingleRoot() {
        return dataDir.equals(dataLogDir);
    }

    /** Creates the directories of a history. Existing directories are made durable. */
    void create(long history) throws IOException {
        disk.createDirs(logDir(history));
        disk.createDirs(snapshotDir(history));
        for (String root : roots()) {
            disk.syncDir(root);
        }
        String dir = snapshotDir(history);
        if (!isSingleRoot() && !disk.list(dir).contains(SEPARATE_LOG_MARKER)) {
            disk.create(dir + "/" + SEPARATE_LOG_MARKER).close();
            disk.syncDir(dir);
        }
    }

    /** Deletes all histories except the given one. */
    void deleteOthers(long history) throws IOException {
        for (Long number : histories()) {
            if (number != history) {
                delete(number);
            }
        }
    }

    /**
     * NFS and FUSE keep a deleted file under a hidden name while it is open. Its directory then stays without data, until
     * {@link #deleteOthers} runs again.
     */
    void delete(long history) throws IOException {
        for (String root : roots()) {
            String dir = root + "/" + PREFIX + history;
            for (String name : disk.list(dir)) {
                try {
                    disk.delete(dir + "/" + name);
                } catch (FileSystemException busyOrGone) {
                    if (!isHidden(name)) {
                        throw busyOrGone;
                    }
                }
            }
            try {
                disk.delete(dir);
            } catch (DirectoryNotEmptyException holdsOpenFiles) {
                disk.syncDir(dir);
            }
            disk.syncDir(root);
        }
    }

    /** Returns false for what {@link #delete} has left of a history. */
    boolean hasFiles(long history) throws IOException {
        for (String root : roots()) {
            if (!disk.list(root + "/" + PREFIX + history).stream().allMatch(DataDirLayout::isHidden)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isHidden(String name) {
        return name.startsWith(".");
    }
}
