package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.log.Segment;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.io.Disk;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Where things are: each history has a directory for its log and one for its snapshots, which may be the same. */
record DataDirLayout(Disk disk, String dataDir, String dataLogDir) {
    private static final String PREFIX = "history-";
    /** An empty file beside the snapshots of a history whose log is below another root. */
    static final String SEPARATE_LOG_MARKER = "log-is-in-dataLogDir";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{1,18}");

    DataDirLayout(Disk disk, StorageSettings settings) {
        this(disk, settings.dataDir(), settings.dataLogDir());
    }

    String logDir(long history) {
        return dataLogDir + "/" + PREFIX + history;
    }

    String snapshotDir(long history) {
        return dataDir + "/" + PREFIX + history;
    }

    /** The different ones of the two roots. */
    List<String> roots() {
        return isSingleRoot() ? List.of(dataDir) : List.of(dataDir, dataLogDir);
    }

    /** Numbers of all histories that have a directory. */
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

    /** Whether the log is where it was written: on a disk of its own, or beside the other data. */
    boolean isLogInPlace(long history) throws IOException {
        return isSingleRoot()
                ? !disk.list(snapshotDir(history)).contains(SEPARATE_LOG_MARKER)
                : disk.list(dataLogDir).contains(PREFIX + history);
    }

    /** Whether the log went on beside the other data after this one was left where it is. */
    boolean hasStaleLog(long history, long newestSegment) throws IOException {
        String newest = Segment.name(newestSegment);
        return !disk.list(logDir(history)).contains(newest) && disk.list(snapshotDir(history)).contains(newest);
    }

    private boolean isSingleRoot() {
        return dataDir.equals(dataLogDir);
    }

    /** Makes the directories, or sees to it that those which are there will stay there. */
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

    /** Deletes all histories but one. */
    void deleteOthers(long history) throws IOException {
        for (Long number : histories()) {
            if (number != history) {
                delete(number);
            }
        }
    }

    void delete(long history) throws IOException {
        for (String root : roots()) {
            String dir = root + "/" + PREFIX + history;
            for (String name : disk.list(dir)) {
                disk.delete(dir + "/" + name);
            }
            disk.delete(dir);
            disk.syncDir(root);
        }
    }
}
