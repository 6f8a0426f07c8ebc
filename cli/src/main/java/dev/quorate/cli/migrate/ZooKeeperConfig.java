package dev.quorate.cli.migrate;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import java.nio.file.Path;
import java.util.Map;

/** Reads the settings of a ZooKeeper server. */
public final class ZooKeeperConfig {
    private ZooKeeperConfig() {}

    /** Returns the lines of a zoo.cfg, and the switches that the scripts next to it set as JVM flags. */
    public static Map<String, String> read(Path zooCfg) {
        try {
            return ConfigReview.linesAndFlags(zooCfg);
        } catch (ConfigException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }
}
