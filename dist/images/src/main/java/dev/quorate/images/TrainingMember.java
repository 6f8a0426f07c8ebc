package dev.quorate.images;

import dev.quorate.admin.Routes;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A member on the loopback address, for a training run. */
final class TrainingMember implements AutoCloseable {
    private static final String TOKEN = "training";
    private static final String HOST = "127.0.0.1";
    private static final int PROBE_TIMEOUT_MS = 2_000;

    private final Path folder;
    private final MemberPorts ports;
    private @Nullable ChildProcess process;

    /** @param all the ports of all members, in the order of their ids */
    TrainingMember(Path work, int id, List<MemberPorts> all) throws IOException {
        folder = work.resolve("member-" + id);
        ports = all.get(id - 1);
        var data = Files.createDirectories(folder.resolve("data"));
        Files.writeString(data.resolve("myid"), id + "\n");
        var config = new ArrayList<>(List.of(
                "dataDir=" + data,
                "maxClientCnxns=0",
                "admin.serverPort=" + ports.admin(),
                "quorate.adminTokenFile=" + Files.writeString(tokenFile(), TOKEN),
                "quorate.peerKeyFile=" + Files.writeString(folder.resolve("peer.key"), TOKEN.repeat(8)),
                "quorate.drainMs=0"));
        for (int other = 1; other <= all.size(); other++) {
            config.add(all.get(other - 1).serverLine(other));
        }
        Files.write(folder.resolve("zoo.cfg"), config);
    }

    void start(Program server) throws IOException {
        var command = server.with("-Dquorate.bind=" + HOST)
                .command(folder.resolve("zoo.cfg").toString());
        process = new ChildProcess(command, folder.resolve("log"));
    }

    /** Shuts the member down gracefully. A recording JVM writes its data as it exits. */
    void stop() {
        running().terminate();
        AotCache.awaitSuccess(running(), "A member of the training run");
    }

    boolean leads() {
        return mode().equals("leader");
    }

    void awaitServing() throws Exception {
        AotCache.await(running(), "a member to serve", () -> !mode().isEmpty());
    }

    /** Asks the leader to hand over until this member leads. It must be the only other running member. */
    void takeOverFrom(TrainingMember leader) throws Exception {
        AotCache.await(running(), "a member to lead", () -> {
            if (leader.leads()) {
                leader.request("POST", Routes.HAND_OVER);
            }
            return leads();
        });
    }

    private String mode() {
        return RawClient.mode(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.client()), PROBE_TIMEOUT_MS)
                .orElse("");
    }

    String clientAddress() {
        return HOST + ":" + ports.client();
    }

    String adminAddress() {
        return HOST + ":" + ports.admin();
    }

    Path tokenFile() {
        return folder.resolve("admin.token");
    }

    /** Sends a request to the admin port, and discards the response. */
    void request(String method, String route) throws IOException {
        RawClient.ask(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.admin()),
                "%s %s HTTP/1.0\r\nAuthorization: Bearer %s\r\nContent-Length: 0\r\n\r\n"
                        .formatted(method, route, TOKEN),
                (int) AotCache.STEP_LIMIT.toMillis());
    }

    private ChildProcess running() {
        if (process == null) {
            throw new IllegalStateException("The member has not been started");
        }
        return process;
    }

    @Override
    public void close() {
        if (process != null) {
            process.kill();
        }
    }
}
