package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Main;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import dev.quorate.testkit.EmbeddedZooKeeper;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.TestCa;
import dev.quorate.testkit.Tether;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the servers for the browser tests in {@code cli/console/src/test/browser}. It needs Chromium and {@code npm ci}.
 * Without {@code -Dquorate.full=true}, only the browser tests with the tag {@code @smoke} run.
 * {@code -Dquorate.test.title=REGEX} selects tests by their title.
 */
@Tag("integration")
class ConsoleBrowserTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final @Nullable String TITLE = System.getProperty("quorate.test.title");
    private static final Pattern TIMED = Pattern.compile("Timed (.+): (\\d+) ms");
    private static final Path MODULE = Path.of("console").toAbsolutePath();

    @Test
    void pagesWorkAndAreSafe(@TempDir Path folder) throws Exception {
        try (var zooKeeper = new EmbeddedZooKeeper(folder, 3000);
                var ensemble = new InProcessEnsemble(
                        folder.resolve("members"), 3, "quorate.zone=eu-west-1a", InProcessEnsemble.PEER_TIMEOUT);
                var application = new ExampleApplication(join(ensemble, ensemble::clientAddress));
                var beforeMigration = new ExampleApplication(zooKeeper.connectString())) {
            beforeMigration.writeData();
            application.writeData();
            application.writeMarkup();
            application.writeAccidents();
            application.writeTenant(ensemble.cli(), folder);
            application.startClients();
            application.startSlowClient(ensemble.socketAddress(2));
            runInBrowser(
                    folder,
                    ensemble,
                    Map.of("TEST_ZOOKEEPER", zooKeeper.connectString()),
                    FULL || TITLE != null ? "(edits|pages|safety|undo).spec" : "--grep=@smoke",
                    "pages");
        }
    }

    @Test
    @Tag("full")
    void worksOnKubernetesWithTlsAndWithApacheZooKeeper(@TempDir Path folder) throws Exception {
        var ca = new TestCa("ca");
        Path member = ca.issue("CN=member", "127.0.0.1").writePem(folder.resolve("member"));
        Path alice = ca.issue("CN=alice").writePem(folder.resolve("alice"));
        String keys = "%1$scertFile=%2$s/tls.crt\n%1$skeyFile=%2$s/tls.key\n%1$scaFile=%2$s/ca.crt";
        int securePort = FreePorts.next();
        try (var kubernetes = new StubKubernetes(folder);
                var zooKeeper = new EmbeddedZooKeeper(folder, 3000);
                var application = new ExampleApplication(zooKeeper.connectString());
                var ensemble = new InProcessEnsemble(
                        folder.resolve("members"),
                        1,
                        "secureClientPort=" + securePort,
                        "secureClientPortAddress=127.0.0.1",
                        "admin.portUnification=true", // the fixture polls over HTTP
                        "admin.needClientAuth=true",
                        keys.formatted("quorate.ssl.", member),
                        keys.formatted("quorate.ssl.quorum.", member))) {
            application.writeData();
            ensemble.cli().ok("create", "/alice", "hers", "--acl=x509:CN=alice:cdrwa");
            var settings = Map.of(
                    "TEST_KUBECONFIG", kubernetes.kubeconfig.toString(),
                    "TEST_TLS_FOLDER", alice.toString(),
                    "TEST_TLS_SERVER", "127.0.0.1:" + securePort,
                    "TEST_ZOOKEEPER", zooKeeper.connectString());
            runInBrowser(folder, ensemble, settings, "environments.spec", "environments");
        }
    }

    @Test
    @Tag("full")
    void millionChildrenStayQuick(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1);
                var application = new ExampleApplication(ensemble.clientAddress(1))) {
            // The names are created out of order, so that the console has to sort them.
            ExampleApplication.createChildren(
                    application.connect("loader"),
                    "/million",
                    1_000_000,
                    i -> "%010x".formatted(i * 0x9e3779b97L % (1L << 40)),
                    0);
            String output = runInBrowser(folder, ensemble, Map.of(), "large.spec", "large");
            List<Duration> reloads = timed(output, "reload");
            Durations.compare("first page", timed(output, "first page"), Limit.of(Duration.ofSeconds(1), 1, reloads));
            Durations.compare(
                    "1,000,000 children", timed(output, "children"), Limit.of(Duration.ofSeconds(3), 3, reloads));
        }
    }

    private static List<Duration> timed(String output, String what) {
        return TIMED.matcher(output)
                .results()
                .filter(line -> line.group(1).equals(what))
                .map(line -> Duration.ofMillis(Long.parseLong(line.group(2))))
                .toList();
    }

    /** Returns Playwright's output, and fails unless its tests pass. */
    private static String runInBrowser(
            Path folder, InProcessEnsemble ensemble, Map<String, String> more, String specs, String output)
            throws IOException {
        // The optimizing compiler is on, as in bin/quorate.
        List<String> quorate = Jvm.running(Tether.class.getName(), Main.class.getName());
        quorate.remove("-XX:TieredStopAtLevel=1");
        var playwright = new ProcessBuilder(
                        MODULE.resolve("node_modules/.bin/playwright").toString(),
                        "test",
                        "--output=target/browser/" + output,
                        specs)
                .directory(MODULE.toFile());
        if (TITLE != null) {
            playwright.command().add("--grep=" + TITLE);
        }
        playwright.environment().putAll(more);
        playwright
                .environment()
                .putAll(Map.of(
                        "TEST_COMMAND", Job.JSON.writeValueAsString(quorate),
                        "QUORATE_SERVER", join(ensemble, ensemble::clientAddress),
                        "QUORATE_ENDPOINTS", join(ensemble, ensemble::adminAddress),
                        "QUORATE_TIMEOUT", "60s",
                        "QUORATE_TOKEN", InProcessEnsemble.TOKEN));
        Path log = folder.resolve("playwright.log");
        try (var run = new ChildProcess(playwright, log)) {
            run.awaitExit(Duration.ofMinutes(20));
            String printed = Files.readString(log);
            System.out.println(printed);
            assertThat(run.exitCode()).as(printed).isZero();
            return printed;
        }
    }

    private static String join(InProcessEnsemble ensemble, Function<Integer, String> address) {
        return ensemble.ids().stream().map(address).collect(Collectors.joining(","));
    }
}
