package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Tether;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An earlier release, as {@code .ci/build-releases} builds it. */
public record Release(String version) {
    /** The system property that names the folder of all releases. */
    public static final String PROPERTY = "quorate.test.releases";

    /** The only release that lacks feature level 2 and the command-line tool. */
    public static final Release V0_1_0 = new Release("0.1.0");

    /** Supports feature level 2, and lacks level 3. */
    public static final Release V0_2_0 = new Release("0.2.0");

    public static List<Release> all() throws IOException {
        try (var folders = Files.list(Path.of(System.getProperty(PROPERTY)))) {
            return folders.sorted()
                    .map(folder -> new Release(folder.getFileName().toString()))
                    .toList();
        }
    }

    public static Release last() throws IOException {
        return all().getLast();
    }

    /** Returns the releases for a slow test: all with {@code quorate.full}, and otherwise the last. */
    public static List<Release> ofThisTier() throws IOException {
        return Boolean.getBoolean("quorate.full") ? all() : List.of(last());
    }

    /** Returns the highest feature level that it supports. */
    public int featureLevel() {
        return switch (version) {
            case "0.1.0" -> 1;
            case "0.2.0" -> 2;
            case "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0" -> 3;
            default -> throw new IllegalStateException("Add the feature level of release " + version);
        };
    }

    public Path folder() {
        return Path.of(System.getProperty(PROPERTY), version).toAbsolutePath();
    }

    /** The class path that runs its server under the process harness. */
    public String serverClassPath() throws URISyntaxException {
        Path tether = Path.of(
                Tether.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        return classPath("ensemble") + File.pathSeparator + tether;
    }

    public String classPath(String module) {
        assertThat(folder().resolve(module)).isNotEmptyDirectory();
        return folder().resolve(module) + File.separator + "*";
    }
}
