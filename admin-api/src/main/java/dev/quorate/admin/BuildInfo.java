package dev.quorate.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Identifies this build, from resources that Maven writes.
 *
 * @param version the release, such as 0.3.0
 * @param commit the id of the Git commit; null if Maven found none, or if the program is not packaged
 * @param time the build time, such as 2026-11-21T00:00:00Z
 */
public record BuildInfo(String version, @Nullable String commit, String time) {
    /** The ZooKeeper release whose client protocol the server implements. */
    private static final String ZOOKEEPER_VERSION = "3.9.5";

    private static final DateTimeFormatter ZOOKEEPER_TIME = DateTimeFormatter.ofPattern("MM/dd/yyyy HH:mm 'UTC'");

    public static BuildInfo load() {
        var properties = new Properties();
        for (String name : List.of("build.properties", "commit.properties")) {
            try (var resource = BuildInfo.class.getResourceAsStream(name)) {
                if (resource != null) {
                    properties.load(resource);
                }
            } catch (IOException unreadable) {
                throw new UncheckedIOException("The resource " + name + " cannot be read", unreadable);
            }
        }
        String commit = properties.getProperty("commit", "");
        return new BuildInfo(
                Objects.requireNonNull(properties.getProperty("version"), "This build lacks build.properties"),
                commit.isEmpty() ? null : commit,
                properties.getProperty("time", ""));
    }

    /** Returns the version and the commit, for {@code --version} and logs. */
    public String text() {
        return commit == null ? version : version + " (commit " + commit + ")";
    }

    /**
     * Returns the version for the four-letter words. Monitoring tools accept only letters, digits, dots and hyphens
     * before the comma, and {@code quorate migrate} recognizes a member by {@code -quorate-}.
     */
    public String zooKeeperText() {
        return ZOOKEEPER_VERSION + "-quorate-" + version + (commit == null ? "" : "-" + commit) + ", built on "
                + ZOOKEEPER_TIME.format(OffsetDateTime.parse(time));
    }
}
