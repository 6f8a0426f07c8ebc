package dev.quorate.e2e.compat;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A Python virtual environment with kazoo and pytest, which is created once and reused. */
final class Kazoo {
    private static final String PACKAGES = "kazoo==2.11.0 pure-sasl==0.6.2 pytest==8.4.2";
    private static final Path FOLDER = Path.of("target", "kazoo").toAbsolutePath();

    private Kazoo() {}

    /** Returns the interpreter. Fails the test if kazoo cannot be installed. */
    static synchronized Path python() throws IOException, InterruptedException {
        // The other test JVM may be installing it too.
        try (var file = FileChannel.open(FOLDER.resolveSibling("kazoo.lock"), CREATE, WRITE);
                var lock = file.lock()) {
            String script = "\"$0/bin/python\" -c 'import kazoo, puresasl, pytest' || (python3 -m venv \"$0\""
                    + " && \"$0/bin/python\" -m pip install --quiet " + PACKAGES + ")";
            var install = Programs.run(new ProcessBuilder("sh", "-c", script, FOLDER.toString()));
            assertThat(install.exitCode())
                    .as("This test needs python3 with venv, and %s: %s", PACKAGES, install.output())
                    .isZero();
        }
        return FOLDER.resolve("bin/python");
    }
}
