package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Tether;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;

/** A release, as {@code .ci/build-releases} builds it. */
public record Release(String version) {
    /** The system property that names the folder that the script prints. */
    public static final String PROPERTY = "quorate.test.releases";

    /** The only release that is promised to run beside this build. */
    public static Release last() {
        return new Release("0.10.0");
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
