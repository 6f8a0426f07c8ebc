package dev.quorate.e2e.rig;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.quorate.e2e.rig.net.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/rig} from a test. {@code -Dquorate.test.build=DIR} judges another build than this one. */
@Tag("timed")
abstract class RigTestBase {
    /** JUnit would delete it although one of a factory's tests has failed. */
    @TempDir(cleanup = CleanupMode.NEVER)
    Path folder;

    /** Returns a test for each scenario. All run in one command, which builds the programs and the start cache once. */
    Stream<DynamicTest> play(String... arguments) throws IOException, InterruptedException {
        Sandbox.assumeAvailable();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--folder=" + folder);
        Optional.ofNullable(System.getProperty("quorate.test.build")).ifPresent(build -> all.add("--quorate=" + build));
        List<String> lines = new ArrayList<>();
        Consumer<String> print = System.out::println;
        if (Rig.run(Path.of(".."), print.andThen(lines::add), all.toArray(String[]::new)) == 0) {
            deleteLogs();
        }
        return verdicts(RigOptions.parse(arguments).scenarios().keySet(), String.join("\n", lines));
    }

    private void deleteLogs() throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** A scenario without a verdict fails, so the command's exit code adds nothing. */
    static Stream<DynamicTest> verdicts(Collection<String> scenarios, String output) {
        List<String> paragraphs = List.of(output.split("\n(?=\\S)", -1));
        return scenarios.stream()
                .map(name -> dynamicTest(name, () -> {
                    var start = Pattern.compile("([A-Z]+ )?" + Pattern.quote(name) + "(?![\\w-])");
                    List<String> own = paragraphs.stream()
                            .filter(paragraph -> start.matcher(paragraph).lookingAt())
                            .toList();
                    if (own.stream().noneMatch(paragraph -> paragraph.startsWith("PASSED "))) {
                        fail(name + " has not passed:\n" + (own.isEmpty() ? output : String.join("\n", own)));
                    }
                }));
    }
}
