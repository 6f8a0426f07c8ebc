package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MigrationStatus.Phase;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Jvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;

/**
 * A fixture that runs {@code quorate migrate} from real ZooKeeper processes to an empty Quorate ensemble. It acts as
 * the administrator, and stops or starts ZooKeeper servers when the tool asks for that.
 */
final class HostMigration implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(3);

    static final String TOKEN = "token-of-the-migration-test";
    private static final Pattern ACTION = Pattern.compile("ACTION: (stop|start) ZooKeeper server (\\d+)");

    final EnsembleProcesses zooKeeper;
    final EnsembleProcesses quorate;
    private final Path token;
    private boolean movesNames = true;
    /** Until then Quorate may be open and empty, and would tell ZooKeeper's clients that their sessions have expired. */
    private volatile boolean cutOverHasBegun;

    /** Reacts to a line of the tool before the administrator does. */
    interface Observer {
        Observer NONE = (line, tool) -> {};

        void onLine(String line, Process tool) throws Exception;
    }

    record Run(int exitCode, String output) {
        void assertSucceeded() {
            assertThat(exitCode).as(output).isZero();
            assertThat(output).contains("The migration is complete");
        }
    }

    /** @param zooKeeper prepared, and not started */
    HostMigration(Path folder, EnsembleProcesses zooKeeper) throws Exception {
        this(folder, zooKeeper, Map.of());
    }

    /** @param settings of Quorate's members */
    HostMigration(Path folder, EnsembleProcesses zooKeeper, Map<String, String> settings) throws Exception {
        this.zooKeeper = zooKeeper;
        token = Files.writeString(folder.resolve("token"), TOKEN);
        var all = new HashMap<>(settings);
        all.putAll(Map.of("quorate.adminTokenFile", token.toString(), "extendedTypesEnabled", "true"));
        var options = new EnsembleProcesses.Options(
                ServerKind.QUORATE,
                folder.resolve("quorate"),
                3,
                all,
                zooKeeperOptions(folder, 3).jvmFlags(),
                EnsembleProcesses.ownClassPath());
        quorate = EnsembleProcesses.prepare(options);
        try {
            for (EnsembleProcesses ensemble : List.of(zooKeeper, quorate)) {
                for (MemberProcess member : ensemble.members()) {
                    member.start();
                }
            }
            zooKeeper.awaitServing(LIMIT);
            quorate.awaitServing(LIMIT);
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    static EnsembleProcesses.Options zooKeeperOptions(Path folder, int servers) {
        return new EnsembleProcesses.Options(
                ServerKind.ZOOKEEPER,
                folder.resolve("zookeeper"),
                servers,
                Map.of(),
                List.of(
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx2g",
                        "-Dzookeeper.preAllocSize=1024",
                        "-Dzookeeper.jmx.log4j.disable=true",
                        "-Dzookeeper.extendedTypesEnabled=true",
                        "-Dznode.container.checkIntervalMs=3600000"),
                EnsembleProcesses.ownClassPath());
    }

    /** From now on no name moves, and the tool has to give ZooKeeper's ports to the members. */
    void onTheSameHosts() {
        movesNames = false;
    }

    /** Like a DNS name that the administrator points to a member while its server is stopped, from step 2 on. */
    InetSocketAddress resolve(InetSocketAddress name) {
        for (MemberProcess server : zooKeeper.members()) {
            if (movesNames && cutOverHasBegun && server.clientPort() == name.getPort() && !server.isAlive()) {
                return address(quorate.member((server.id() - 1) % 3 + 1));
            }
        }
        return name;
    }

    List<InetSocketAddress> addresses() {
        return zooKeeper.members().stream()
                .map(HostMigration::address)
                .map(this::resolve)
                .toList();
    }

    private static InetSocketAddress address(MemberProcess process) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), process.clientPort());
    }

    /** Returns an unmodified client that knows only ZooKeeper's names. */
    ZooKeeper newClient(int timeoutMs, Watcher watcher) throws IOException {
        var names = new StaticHostProvider(new ConnectStringParser(zooKeeper.connectString()).getServerAddresses());
        return new ZooKeeper(zooKeeper.connectString(), timeoutMs, watcher, false, new HostProvider() {
            @Override
            public int size() {
                return names.size();
            }

            @Override
            public InetSocketAddress next(long spinDelayMs) {
                return resolve(names.next(spinDelayMs));
            }

            @Override
            public void onConnected() {
                names.onConnected();
            }

            @Override
            public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
                return names.updateServerList(servers, current);
            }
        });
    }

    /** Returns the command's name, and the options that name both ensembles. */
    List<String> arguments() {
        var words = new ArrayList<>(List.of(
                "migrate",
                "--zookeeper-config=" + zooKeeper.member(1).folder().resolve("zoo.cfg"),
                "--timeout=60s",
                "--token-file=" + token));
        quorate.members().forEach(member -> words.add("--endpoints=" + member.adminAddress()));
        if (movesNames) { // only the test's clients see these names
            zooKeeper.members().forEach(server -> words.add("--assume-redirected=" + server.id()));
            words.add("--name-wait=1ms");
        }
        return words;
    }

    /** Runs {@code quorate migrate --yes} as a process, and waits until it exits. */
    Run migrate(Observer observer, String... arguments) throws Exception {
        var command = Jvm.command(
                "-XX:TieredStopAtLevel=" + Integer.getInteger("quorate.test.toolJitLevel", 1),
                "-cp",
                System.getProperty("java.class.path"),
                "dev.quorate.cli.Main");
        command.addAll(arguments());
        command.add("--yes");
        command.addAll(List.of(arguments));
        Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
        CompletableFuture.delayedExecutor(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .execute(tool.toHandle()::destroyForcibly);
        var output = new StringBuilder();
        long startNs = System.nanoTime();
        try (var lines = tool.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                System.out.printf("%6.2f s  %s%n", (System.nanoTime() - startNs) / 1e9, line);
                output.append(line).append('\n');
                if (line.startsWith("Step 2")) {
                    cutOverHasBegun = true;
                }
                observer.onLine(line, tool);
                administer(line);
            }
            return new Run(tool.waitFor(), output.toString());
        } finally {
            tool.destroyForcibly();
        }
    }

    private void administer(String line) throws IOException {
        Matcher action = ACTION.matcher(line);
        if (action.lookingAt()) {
            MemberProcess server = zooKeeper.member(Integer.parseInt(action.group(2)));
            if (action.group(1).equals("stop")) {
                server.kill();
            } else if (!server.isAlive()) {
                server.start();
            }
        }
    }

    /** Returns whether any member knows that the migration is committed. */
    boolean isCommitted() {
        return await().atMost(LIMIT).ignoreExceptions().until(this::askIsCommitted, Objects::nonNull);
    }

    /** Returns the last zxid of ZooKeeper in the committed copy. */
    long migratedZxid() {
        var status = await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(quorate.member(1)::assertStatus, Objects::nonNull);
        return Objects.requireNonNull(status.migration()).sourceZxid();
    }

    private boolean askIsCommitted() {
        return quorate.members().stream()
                .map(member -> Objects.requireNonNull(member.assertStatus().migration()))
                .anyMatch(migration -> migration.phase() == Phase.IMPORTED);
    }

    @Override
    public void close() {
        zooKeeper.close();
        quorate.close();
    }
}
