package dev.quorate.ensemble;

import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Properties;

/**
 * The version and time of this build, read from a resource that Maven fills in.
 *
 * @param version the product version
 * @param time the build time, such as 2026-11-21T00:00:00Z
 */
public record BuildInfo(String version, String time) {
    /** The ZooKeeper release whose client protocol the server implements. */
    private static final String ZOOKEEPER_VERSION = "3.9.5";

    private static final DateTimeFormatter ZOOKEEPER_TIME = DateTimeFormatter.ofPattern("MM/dd/yyyy HH:mm 'UTC'");

    public static BuildInfo load() {
        try (var resource = BuildInfo.class.getResourceAsStream("build.properties")) {
            if (resource == null) {
                throw new IllegalStateException("The resource build.properties is missing from this build");
            }
            var properties = new Properties();
            properties.load(resource);
            return new BuildInfo(properties.getProperty("version", ""), properties.getProperty("time", ""));
        } catch (IOException unreadable) {
            throw new IllegalStateException("The resource build.properties cannot be read", unreadable);
        }
    }

    /** Returns the version in the format that tools expect from ZooKeeper's four-letter words. */
    String zooKeeperText() {
        return ZOOKEEPER_VERSION + "-quorate-" + version + ", built on "
                + ZOOKEEPER_TIME.format(OffsetDateTime.parse(time));
    }
}
