package dev.quorate.e2e.release.behavior;

import dev.quorate.admin.BuildInfo;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.testkit.Tether;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;

/**
 * The class paths and the chart of one side of the comparison.
 *
 * @param name the name of its folders
 */
record Build(String name, String version, String server, String cli, String operator, Path chart) {
    static Build own() {
        String all = System.getProperty("java.class.path");
        Path chart =
                Path.of("..", "charts", "quorate-operator").toAbsolutePath().normalize();
        return new Build("current", BuildInfo.load().version(), EnsembleProcesses.ownClassPath(), all, all, chart);
    }

    static Build of(Release release) throws URISyntaxException {
        return new Build(
                "release",
                release.version(),
                release.serverClassPath(),
                release.classPath("cli") + File.pathSeparator + location(CliDriver.class),
                release.classPath("operator") + File.pathSeparator + location(Tether.class),
                release.folder().resolve("quorate-operator"));
    }

    private static Path location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
