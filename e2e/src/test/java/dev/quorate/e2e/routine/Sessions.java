package dev.quorate.e2e.routine;

import static dev.quorate.e2e.routine.RoutinesTest.LIMIT;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.compat.Kazoo;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.rig.Certificates;
import dev.quorate.e2e.rig.Client;
import dev.quorate.e2e.rig.JavaClient;
import dev.quorate.e2e.rig.ProgramClient;
import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** The clients of one row, and the verdict on them. Each begins on the first of its members. */
final class Sessions implements AutoCloseable {
    /** The members' CPUs are shared with the clients, so a crowd arrives in groups. */
    private static final int GROUP = 50;

    private final @Nullable Certificates tls;
    private final int shortestKeptTimeoutSeconds;
    private final List<IdleSession> idle = new ArrayList<>();
    private final List<WritingSession> writers = new ArrayList<>();
    private final List<WritingSession> mustLast = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** @param shortestKeptTimeoutSeconds a writer with a shorter timeout may expire, but loses no write */
    Sessions(@Nullable Certificates tls, int shortestKeptTimeoutSeconds) {
        this.tls = tls;
        this.shortestKeptTimeoutSeconds = shortestKeptTimeoutSeconds;
    }

    void addIdle(int count, List<MemberProcess> members) {
        for (int i = 1; i <= count; i++) {
            idle.add(new IdleSession(addresses(members), tls));
            if (i % GROUP == 0) {
                awaitAll();
            }
        }
    }

    void addJava(int timeoutSeconds, List<MemberProcess> members) throws Exception {
        var writer = newWriter("java", timeoutSeconds, members);
        var config = tls == null ? new ZKClientConfig() : tls.clientConfig();
        start(writer, new JavaClient(addresses(members), config, timeoutSeconds, writer));
    }

    void addKazoo(int timeoutSeconds, List<MemberProcess> members) throws Exception {
        var writer = newWriter("kazoo", timeoutSeconds, members);
        var program = new ProcessBuilder(Kazoo.python().toString(), "src/test/rig/python/kazoo_client.py")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        String hosts = members.stream().map(MemberProcess::clientAddress).collect(Collectors.joining(","));
        var client = new ProgramClient(program, hosts, timeoutSeconds, tls);
        threads.execute(() -> client.readUntilExit(writer));
        start(writer, client);
    }

    private WritingSession newWriter(String library, int timeoutSeconds, List<MemberProcess> members) throws Exception {
        String ids = members.stream().map(member -> "-" + member.id()).collect(Collectors.joining());
        var writer = new WritingSession("/%s-%ds-members%s".formatted(library, timeoutSeconds, ids));
        try (ZooKeeper creator = connect(members.getFirst())) {
            creator.create(writer.path(), null, OPEN_ACL_UNSAFE, PERSISTENT);
        }
        if (timeoutSeconds >= shortestKeptTimeoutSeconds) {
            mustLast.add(writer);
        }
        return writer;
    }

    private void start(WritingSession writer, Client client) {
        clients.add(client);
        writers.add(writer);
        threads.execute(() -> writer.writeThrough(client));
        await(writer.path()).atMost(LIMIT).until(() -> writer.acknowledged() > 0);
    }

    /** Waits until each session is connected, and each writer has made a new write. Fails if one has expired. */
    void awaitAll() {
        Map<WritingSession, Integer> before =
                writers.stream().collect(Collectors.toMap(writer -> writer, WritingSession::acknowledged));
        await("all sessions")
                .atMost(LIMIT)
                .until(() -> idle.stream().allMatch(session -> session.isConnected() || session.hasExpired())
                        // The first of these may have been sent earlier.
                        && before.entrySet().stream()
                                .allMatch(each -> each.getKey().hasExpired()
                                        || each.getKey().acknowledged() > each.getValue() + 1));
        assertThat(mustLast.stream().filter(WritingSession::hasExpired).map(WritingSession::path))
                .as("expired sessions")
                .isEmpty();
        assertThat(idle.stream().filter(IdleSession::hasExpired).count())
                .as("expired sessions of the crowd")
                .isZero();
    }

    /** Checks that the member has every acknowledged write, and none twice. */
    void assertWritesAreOn(MemberProcess member) throws Exception {
        try (ZooKeeper reader = connect(member)) {
            for (WritingSession writer : writers) {
                int acknowledged = writer.acknowledged();
                reader.sync(writer.path());
                assertThat(reader.exists(writer.path(), false).getVersion())
                        .as("writes to %s on member %d", writer.path(), member.id())
                        .isBetween(acknowledged, writer.sent());
            }
        }
    }

    private static ZooKeeper connect(MemberProcess member) throws IOException {
        return ZooKeeperClients.connect(member.clientAddress(), 30_000, LIMIT);
    }

    private static List<InetSocketAddress> addresses(List<MemberProcess> members) {
        return members.stream().map(MemberProcess::clientSocket).toList();
    }

    @Override
    public void close() throws Exception {
        threads.shutdownNow();
        idle.forEach(IdleSession::close);
        for (Client client : clients) {
            client.close();
        }
    }
}
