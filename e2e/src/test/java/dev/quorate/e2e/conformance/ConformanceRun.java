package dev.quorate.e2e.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.e2e.process.ServerKind;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

/** One finished call of {@link Conformance} in this JVM. */
record ConformanceRun(int exitCode, String output) {
    static ConformanceRun of(Path root, String... arguments) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        int exitCode =
                Conformance.commandLine(root).setOut(writer).setErr(writer).execute(arguments);
        return new ConformanceRun(exitCode, output.toString());
    }

    /** Runs a suite or a part against the {@linkplain ServerKind#chosen chosen} server, and prints its table. */
    static void assertAsExpected(String name) {
        var run = of(Path.of(".."), name, "--server", ServerKind.chosen().name());
        System.out.print(run.output());
        assertThat(run.exitCode()).as(run.output()).isZero();
    }
}
