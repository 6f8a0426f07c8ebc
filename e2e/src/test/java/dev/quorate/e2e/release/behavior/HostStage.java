package dev.quorate.e2e.release.behavior;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.Routes;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.StubHttpServer;
import dev.quorate.testkit.Tether;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Members on plain hosts, the command-line tool, and an S3 server that refuses every request. Member 1 leads. */
final class HostStage implements Stage {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TOKEN = "the token of this ensemble";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Build build;
    private final Path folder;
    private final StubHttpServer s3;
    private final EnsembleProcesses ensemble;
    private final MemberProcess first;
    private final Cli cli;
    private final int closedPort = FreePorts.next();
    private boolean keepsLeader;

    HostStage(Build build, Path folder, int size) throws IOException {
        this.build = build;
        this.folder = folder;
        Path token = Files.writeString(folder.resolve("token"), TOKEN);
        Files.writeString(folder.resolve("secret"), "a-secret-of-at-least-32-characters");
        ensemble = EnsembleProcesses.prepare(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, size)
                .with(Map.of(
                        "quorate.adminTokenFile", token.toString(),
                        "quorate.adminDetails", "true",
                        "quorate.slowRequestMs", "600000",
                        "quorate.zone", size == 1 ? "" : "east",
                        "extendedTypesEnabled", "true"))
                .runFrom(build.server()));
        first = ensemble.member(1);
        keepsLeader = size > 1;
        s3 = new StubHttpServer().on("/", HostStage::refuse);
        String endpoints = ensemble.members().stream()
                .map(member -> member.adminAddress().getAuthority())
                .collect(Collectors.joining(","));
        cli = new Cli(
                build,
                folder,
                Map.of(
                        "QUORATE_SERVER",
                        first.clientAddress(),
                        "QUORATE_ENDPOINTS",
                        endpoints,
                        "QUORATE_TOKEN",
                        TOKEN,
                        "AWS_ACCESS_KEY_ID",
                        "test",
                        "AWS_SECRET_ACCESS_KEY",
                        "test",
                        "AWS_REGION",
                        "us-east-1",
                        "AWS_ENDPOINT_URL",
                        s3Url(),
                        "AWS_EC2_METADATA_DISABLED",
                        "true"));
    }

    private String s3Url() {
        return s3.url();
    }

    /** The bucket's name selects the error. */
    private static void refuse(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String code = path.startsWith("/missing")
                ? "NoSuchBucket"
                : path.startsWith("/archived") ? "InvalidObjectState" : "AccessDenied";
        byte[] body = ("<Error><Code>" + code + "</Code><Message>Refused</Message></Error>").getBytes(UTF_8);
        StubHttpServer.respond(exchange, path.startsWith("/missing") ? 404 : 403, body);
    }

    @Override
    public void start() throws Exception {
        for (MemberProcess member : ensemble.members()) {
            member.start();
        }
        await("the members have announced their size limit").atMost(LIMIT).untilAsserted(() -> {
            MemberStatus status = first.assertStatus();
            assertThat(status.isServing()).isTrue();
            assertThat(status.treeSize()).isNotNull().extracting("limitBytes").isNotEqualTo(0L);
        });
    }

    @Override
    public Outcome run(String command) throws Exception {
        String line = command.replace("$CLOSED", "127.0.0.1:" + closedPort)
                .replace(
                        "$FOLLOWER", ensemble.members().getLast().adminAddress().getAuthority())
                .replace("$S3", "--s3-path-style --s3-endpoint " + s3Url());
        while (true) {
            long epoch = keepsLeader ? awaitLeadershipOfFirst() : 0;
            Outcome outcome = execute(line);
            // An election can start at any time. A case that only reads is then repeated.
            if (!keepsLeader || line.matches(".*(handover|reconfig|--remove).*") || awaitLeadershipOfFirst() == epoch) {
                return outcome;
            }
        }
    }

    /** Returns the epoch, once all voters have applied the same transactions. */
    private long awaitLeadershipOfFirst() {
        long[] epoch = {0};
        await("member 1 leads").atMost(LIMIT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            MemberStatus own = first.assertStatus();
            if (own.leader() > 1) {
                send(ensemble.member(own.leader()), "POST", Routes.HAND_OVER, "{\"to\": 1}", TOKEN);
            }
            assertThat(own.role()).isEqualTo(MemberStatus.Role.LEADER);
            assertThat(own.learners()).allMatch(learner -> !own.voters().contains(learner.id()) || learner.lag() == 0);
            assertThat(own.voters().stream().map(id -> ensemble.member(id).assertStatus()))
                    .allMatch(status -> status.isServing()
                            && status.change() == null
                            && status.epoch() == own.epoch()
                            && status.appliedZxid() == own.lastLoggedZxid());
            epoch[0] = own.epoch();
        });
        return epoch[0];
    }

    private Outcome execute(String line) throws Exception {
        String[] words = line.split(" ", 2);
        String rest = words.length == 1 ? "" : words[1];
        return switch (words[0]) {
            case "quorate" -> rest.startsWith("watch /watched") ? runWhileWriting(line) : cli.run(line);
            case "defaults" -> cli.run(line);
            case "GET", "POST" -> request(first, line, TOKEN);
            case "anonymous" -> request(first, rest, "");
            case "follower" -> request(ensemble.members().getLast(), rest, TOKEN);
            case "word" -> fourLetterWord(rest);
            case "mode" ->
                new Outcome()
                        .field(
                                "mode",
                                PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(rest))));
            case "server" -> startSecondServer(rest);
            case "lose-quorum" -> loseQuorum();
            default -> throw new IllegalArgumentException("Unknown kind of case: " + line);
        };
    }

    private Outcome request(MemberProcess member, String line, String token) throws Exception {
        String[] words = line.split(" ", 3);
        var response = send(member, words[0], words[1], words.length == 3 ? words[2] : "", token);
        String type = response.headers().firstValue("Content-Type").orElse("");
        var outcome = new Outcome().field("status", response.statusCode()).field("type", type);
        if (type.contains("json")) {
            return outcome.json("", JSON.readTree(response.body()));
        }
        // Other bodies are for people, or are guarded elsewhere: the names of metrics, and the history through backups.
        return outcome;
    }

    private HttpResponse<String> send(MemberProcess member, String method, String route, String body, String token)
            throws IOException, InterruptedException {
        var admin = new HttpEndpoint(member.adminAddress().toString(), LIMIT);
        return token.isEmpty()
                ? admin.send(method, route, body)
                : admin.send(method, route, body, "Authorization", "Bearer " + token);
    }

    private Outcome fourLetterWord(String word) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), first.clientPort());
        String answer = RawClient.ask(address, word, (int) LIMIT.toMillis());
        if (!List.of("mntr", "conf", "envi").contains(word)) {
            // The connection of the previous case may not be closed yet, so one line of a list stands for all.
            return new Outcome()
                    .output(answer.replaceAll("(?m)(^.*/127\\.0\\.0\\.1.*\n)(^.*/127\\.0\\.0\\.1.*\n)+", "$1"));
        }
        var outcome = new Outcome();
        answer.lines()
                .sorted()
                .map(line -> line.split("(?<=[=\t])", 2))
                .forEach(pair -> outcome.field(pair[0].replace("\t", " TAB"), pair.length == 1 ? "" : pair[1]));
        return outcome;
    }

    private Outcome runWhileWriting(String line) throws Exception {
        var watch = new FutureTask<>(() -> cli.run(line));
        Thread.ofPlatform().daemon().start(watch);
        try (var writer = new ZooKeeper(first.clientAddress(), 40_000, event -> {})) {
            await("the watch fires")
                    .atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(KeeperException.class)
                    .until(() -> {
                        writer.setData("/watched", new byte[0], -1);
                        return watch.isDone();
                    });
        }
        return watch.get();
    }

    /** Starts a server on member 1's zoo.cfg with one more line. If it accepts that, it finds the directory locked. */
    private Outcome startSecondServer(String setting) throws IOException {
        Path config = Files.writeString(
                folder.resolve("second.cfg"), Files.readString(first.folder().resolve("zoo.cfg")) + setting + "\n");
        var command = Jvm.command(
                "-Dquorate.bind=127.0.0.1",
                "-cp",
                build.server(),
                Tether.class.getName(),
                ServerKind.QUORATE.mainClass(),
                config.toString());
        try (var server =
                new ChildProcess(new ProcessBuilder(command), Files.createTempFile(folder, "second", ".log"))) {
            assertThat(server.awaitExit(LIMIT)).as("the server exits").isTrue();
            return new Outcome().field("exit", server.exitCode()).remark(server.logTail());
        }
    }

    private Outcome loseQuorum() {
        keepsLeader = false;
        ensemble.members().stream().skip(1).forEach(MemberProcess::close);
        await("member 1 has no quorum")
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(first.assertStatus().role()).isEqualTo(MemberStatus.Role.LOOKING));
        return new Outcome();
    }

    @Override
    public void close() {
        cli.close();
        ensemble.close();
        s3.close();
    }
}
