package dev.quorate.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.Simulate;
import dev.quorate.sim.search.Explore;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A build of the server with one planted bug. The patched source files are compiled into a temporary directory, and the
 * simulator or the search runs in a child JVM with those classes first on its class path.
 */
final class PlantedServer {
    private static final Path SOURCES = Path.of("../..", "ensemble", "src", "main", "java");
    private static final Pattern STEP =
            Pattern.compile("^file (\\S+)$|^<<<<\\n(.*?)\\n====\\n(.*?)\\n>>>>$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    private final String classPath;

    /**
     * @param patch name of a resource that consists of {@code file PATH} lines, each followed by replacements. The
     *     quoted text of a replacement must occur in that file exactly once, ignoring whitespace
     * @param folder an empty directory
     */
    PlantedServer(String patch, Path folder) throws IOException {
        List<Path> patched = new ArrayList<>();
        for (Map.Entry<String, String> file : apply(patch).entrySet()) {
            Path copy = folder.resolve("sources").resolve(file.getKey());
            Files.createDirectories(copy.resolve(".."));
            patched.add(Files.writeString(copy, file.getValue()));
        }
        Path classes = Files.createDirectories(folder.resolve("classes"));
        compile(patched, classes);
        classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
    }

    /** Returns the patched text of each file by path. Fails if the patch no longer applies. */
    static Map<String, String> apply(String patch) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        Matcher step = STEP.matcher(read(patch));
        String file = "";
        int replaced = 0;
        while (step.find()) {
            if (step.group(1) != null) {
                file = step.group(1);
                files.put(file, Files.readString(SOURCES.resolve(file)));
                continue;
            }
            String text = files.getOrDefault(file, "");
            List<MatchResult> matches =
                    ignoringWhitespace(step.group(2)).matcher(text).results().toList();
            assertThat(matches.size())
                    .as("Patch %s no longer applies. Occurrences in %s of:\n%s", patch, file, step.group(2))
                    .isOne();
            MatchResult match = matches.getFirst();
            // The line break ends a trailing comment of the replacement.
            files.put(file, text.substring(0, match.start()) + step.group(3) + "\n" + text.substring(match.end()));
            replaced++;
        }
        assertThat(replaced).as("replacements in " + patch).isPositive();
        return files;
    }

    private static Pattern ignoringWhitespace(String quoted) {
        return Pattern.compile(TOKEN.matcher(quoted)
                .results()
                .map(token -> Pattern.quote(token.group()))
                .collect(Collectors.joining("\\s*")));
    }

    private static String read(String patch) throws IOException {
        try (InputStream in = PlantedServer.class.getResourceAsStream("/planted/" + patch + ".patch")) {
            assertThat(in).as(patch).isNotNull();
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void compile(List<Path> sources, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            List<String> options = List.of("-proc:none", "-nowarn", "-implicit:none", "-d", classes.toString());
            boolean done = compiler.getTask(
                            messages, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
            assertThat(done).as(messages.toString()).isTrue();
        }
    }

    /** Returns the simulator's lines as it prints them. Closing the stream stops it. */
    Stream<String> startSimulator(String... arguments) throws IOException {
        return start(Simulate.class, arguments);
    }

    String simulate(String... arguments) throws IOException {
        return run(Simulate.class, arguments);
    }

    String explore(String... arguments) throws IOException {
        return run(Explore.class, arguments);
    }

    private String run(Class<?> main, String... arguments) throws IOException {
        try (Stream<String> lines = start(main, arguments)) {
            return lines.collect(Collectors.joining("\n", "", "\n"));
        }
    }

    /** The runs are too short to benefit from the C2 compiler. */
    private Stream<String> start(Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx1g",
                "-Xmn128m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogback.configurationFile=dev/quorate/sim/silent-logback.xml",
                "-cp",
                classPath,
                main.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return process.inputReader(StandardCharsets.UTF_8).lines().onClose(process::destroyForcibly);
    }
}
