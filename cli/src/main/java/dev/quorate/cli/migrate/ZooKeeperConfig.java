package dev.quorate.cli.migrate;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** Reads the settings of a ZooKeeper server. */
public final class ZooKeeperConfig {
    private static final String EXTENDED_TYPES = "extendedTypesEnabled";

    private ZooKeeperConfig() {}

    /** Returns the lines of a zoo.cfg, and the switches that the scripts next to it set as JVM flags. */
    public static Map<String, String> read(Path zooCfg) {
        try {
            return ConfigReview.linesAndFlags(zooCfg);
        } catch (ConfigException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns whether ZooKeeper keeps TTL znodes with these settings. */
    static boolean enablesTtls(Path zooCfg) throws IOException {
        String flagOrLine = read(zooCfg).get(EXTENDED_TYPES);
        // Unlike a member, ZooKeeper takes quotes and a trailing comment as part of a line's value.
        var lines = new Properties();
        try (var in = Files.newInputStream(zooCfg)) {
            lines.load(in);
        }
        String line = lines.getProperty(EXTENDED_TYPES);
        return Boolean.parseBoolean(line == null ? flagOrLine : line.trim());
    }
}
