package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Tether;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;

/** Locates the previous release's jars, which {@code .ci/build-previous-release} builds, so that tests can run it. */
final class PreviousRelease {
    /** The system property that names its folder. */
    static final String PROPERTY = "quorate.test.before";

    private PreviousRelease() {}

    /** The class path that runs its server under the process harness. */
    static String serverClassPath() throws URISyntaxException {
        Path jars = Path.of(System.getProperty(PROPERTY), "lib").toAbsolutePath();
        assertThat(jars).as("the previous release's jars").isNotEmptyDirectory();
        Path tether = Path.of(
                Tether.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        return jars.resolve("*") + File.pathSeparator + tether;
    }
}
