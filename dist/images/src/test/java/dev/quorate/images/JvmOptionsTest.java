package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts the runtime of each image with the options that monitoring tools put into {@code JAVA_TOOL_OPTIONS}. */
@Tag("images")
class JvmOptionsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"ensemble", "operator", "tools"})
    void runtimeStartsWithAnAgentRemoteJmxAndAFlightRecording(String image) throws Exception {
        var java = Path.of("target", image, "root", Staged.JAVA, "bin/java");
        var command = new ProcessBuilder(java.toString(), "-version");
        command.environment().put("JAVA_TOOL_OPTIONS", monitoringOptions(folder));
        assertThat(Programs.succeed(command)).contains(Agent.GREETING);
        assertThat(folder.resolve("recording.jfr")).isNotEmptyFile();
    }

    @ParameterizedTest
    @CsvSource({"ensemble, G1", "operator, Serial", "tools, Serial"})
    void collectorOfTheImageIsOnlyADefault(String image, String collector) throws Exception {
        var java = Path.of("target", image, "root", Staged.JAVA, "bin/java");
        var command = new ProcessBuilder(java.toString(), "-Xlog:gc", "-version");
        command.environment().put("JAVA_TOOL_OPTIONS", "-XX:ActiveProcessorCount=1");
        assertThat(Programs.succeed(command)).contains("Using " + collector);
        command.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC");
        assertThat(Programs.succeed(command)).contains("Using Parallel");
    }

    static String monitoringOptions(Path folder) throws IOException {
        return String.join(
                " ",
                List.of(
                        "-javaagent:" + writeAgent(folder.resolve("agent.jar")),
                        "-Dcom.sun.management.jmxremote.port=" + FreePorts.next(),
                        "-Dcom.sun.management.jmxremote.host=127.0.0.1",
                        "-Dcom.sun.management.jmxremote.authenticate=false",
                        "-Dcom.sun.management.jmxremote.ssl=false",
                        "-XX:StartFlightRecording=filename=" + folder.resolve("recording.jfr")));
    }

    private static Path writeAgent(Path jar) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        var file = Agent.class.getName().replace('.', '/') + ".class";
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(file));
            Files.copy(Path.of("target/test-classes", file), out);
        }
        return jar;
    }

    /** Needs the modules that Prometheus' JMX exporter needs. */
    public static final class Agent {
        static final String GREETING = "The agent has loaded";

        private Agent() {}

        public static void premain(String options, Instrumentation instrumentation) {
            System.out.println(GREETING + " " + HttpServer.class.getName());
        }
    }
}
