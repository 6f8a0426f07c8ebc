package dev.quorate.bench.features;

import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.Usage;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The members that a row of the feature suite talks to. Requests go to the first. */
record Server(Members members) implements AutoCloseable {
    static final int SESSION_TIMEOUT_MS = 40_000;
    static final int DATA_BYTES = 100;

    MemberProcess first() {
        return members.processes().getFirst();
    }

    InetSocketAddress socket() {
        return first().clientSocket();
    }

    String address() {
        return first().clientAddress();
    }

    List<ProcessHandle> processes() {
        return members.processes().stream().map(each -> each.process().handle()).toList();
    }

    /** Returns the variables that point the tool to these members. */
    Map<String, String> environment() {
        String endpoints =
                members.processes().stream().map(MemberProcess::adminAddress).collect(Collectors.joining(","));
        return Map.of(
                "QUORATE_SERVER",
                address(),
                "QUORATE_ENDPOINTS",
                endpoints,
                "QUORATE_TOKEN",
                MemberProcess.ADMIN_TOKEN,
                "QUORATE_TIMEOUT",
                "60s");
    }

    /** Sends a GET request to the admin port if the body is empty, and a POST request otherwise. */
    String admin(String path, String body) throws IOException, InterruptedException {
        return Http.send("http://" + first().adminAddress(), path, MemberProcess.ADMIN_TOKEN, body);
    }

    void warmUp(Duration time) throws IOException {
        Znodes.prepare(members.clients(), DATA_BYTES);
        Generator.run(
                Load.pipelined(Load.Mix.MIXED, DATA_BYTES),
                new Target(members.clients(), Target.Protocol.ZOOKEEPER, null, Usage.Meter.NONE, time, Duration.ZERO));
    }

    @Override
    public void close() {
        members.close();
    }
}
