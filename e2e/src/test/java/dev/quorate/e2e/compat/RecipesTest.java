package dev.quorate.e2e.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.testkit.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the recipes in docs/examples as their page describes. */
@ExtendWith(SharedEnsemble.class)
@Tag("full")
class RecipesTest {
    private static final Path EXAMPLES = Path.of("../docs/examples");
    private static final Path CLASSES = Path.of("target/recipes");
    private static final String CLASS_PATH = CLASSES + File.pathSeparator + System.getProperty("java.class.path");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<Process> processes = new ArrayList<>();
    private final String connectString;
    private final CuratorFramework client;

    @TempDir
    Path folder;

    RecipesTest(EnsembleProcesses ensemble) {
        connectString = ensemble.connectString();
        client = CuratorFrameworkFactory.newClient(connectString, new RetryNTimes(10, 500));
        client.start();
    }

    @BeforeAll
    static void compile() throws IOException {
        var arguments = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", CLASSES.toString()));
        try (Stream<Path> files = Files.list(EXAMPLES.resolve("curator"))) {
            files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    @AfterEach
    void stop() throws Exception {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        client.delete().quietly().deletingChildrenIfNeeded().forPath("/examples");
        client.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Lock, /examples/lock, Holding the lock",
        "lock.py, /examples/lock, Holding the lock",
        "LeaderElection, /examples/election, Leading",
        "leader_election.py, /examples/election, Leading"
    })
    void secondContenderWinsOnlyAfterTheFirstHasLeft(String recipe, String path, String won) throws Exception {
        Process first = start(recipe, "a");
        awaitLine("a", won);
        start(recipe, "b");
        await().atMost(LIMIT).until(() -> client.getChildren().forPath(path).size() == 2);
        assertThat(output("b")).doesNotContain(won);

        pressEnter(first);
        awaitLine("b", won);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GroupMembership", "group_membership.py"})
    void membersSeeEachOtherJoinAndLeave(String recipe) throws Exception {
        Process first = start(recipe, "a");
        awaitLine("a", "Members: a");
        start(recipe, "b");
        awaitLine("a", "Members: a b");
        awaitLine("b", "Members: a b");

        pressEnter(first);
        await().atMost(LIMIT)
                .until(() -> output("b").reversed().stream()
                        .filter(line -> line.startsWith("Members:"))
                        .findFirst()
                        .orElseThrow()
                        .equals("Members: b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"WatchedConfig", "watched_config.py"})
    void watcherPrintsEachNewValue(String recipe) throws Exception {
        client.create().creatingParentsIfNeeded().forPath("/examples/config", "one".getBytes(UTF_8));
        Process watcher = start(recipe, "a");
        awaitLine("a", "Config: one");

        client.setData().forPath("/examples/config", "two".getBytes(UTF_8));
        awaitLine("a", "Config: two");
        pressEnter(watcher);
    }

    private Process start(String recipe, String name) throws Exception {
        var command = new ArrayList<>(
                recipe.endsWith(".py")
                        ? List.of(
                                Kazoo.python().toString(),
                                EXAMPLES.resolve("kazoo").resolve(recipe).toString())
                        : Jvm.command("-cp", CLASS_PATH, recipe));
        command.addAll(List.of(connectString, name));
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name).toFile())
                .start());
        return processes.getLast();
    }

    private static void pressEnter(Process process) throws IOException, InterruptedException {
        try (var input = process.getOutputStream()) {
            input.write('\n');
        }
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isZero();
    }

    private void awaitLine(String name, String line) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(output(name)).contains(line));
    }

    private List<String> output(String name) throws IOException {
        return Files.readAllLines(folder.resolve(name));
    }
}
