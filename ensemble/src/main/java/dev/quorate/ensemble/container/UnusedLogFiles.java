package dev.quorate.ensemble.container;

import dev.quorate.ensemble.config.ConfigFile;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Warns of the files that configure the log in ZooKeeper's images, and that a member does not read by itself. */
final class UnusedLogFiles {
    /** The drop-in image has a second copy here of the files that it ships in {@code /conf}. */
    private static final String ORIGINALS = "opt/quorate/conf";

    private UnusedLogFiles() {}

    /** @param root the directory that stands for {@code /} */
    static void report(ConfigFile file, Path folder, Path root) {
        if (file.hasLogbackFile()) {
            return;
        }
        var flag = "-D" + Logging.CONFIGURATION_PROPERTY;
        var audit = ". The audit log needs " + Settings.AUDIT_FILE.key() + " in place of an appender";
        var logback = folder.resolve("logback.xml");
        if (isOfUser(logback, root)) {
            file.warning(logback + " has no effect: to use it, add " + flag + "=" + logback + " to JVMFLAGS" + audit);
        }
        var log4j = folder.resolve("log4j.properties");
        if (isOfUser(log4j, root)) {
            file.warning(log4j + " has no effect: set " + Settings.LOG_LEVEL.key() + ", or name a logback file with "
                    + flag + " in JVMFLAGS" + audit);
        }
    }

    private static boolean isOfUser(Path path, Path root) {
        try {
            return Files.isRegularFile(path)
                    && Files.mismatch(path, root.resolve(ORIGINALS).resolve(path.getFileName())) >= 0;
        } catch (IOException noOriginalOrUnreadable) {
            return true;
        }
    }
}
