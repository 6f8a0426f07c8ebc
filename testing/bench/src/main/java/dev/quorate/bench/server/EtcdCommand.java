package dev.quorate.bench.server;

import static java.util.Objects.requireNonNull;

import dev.quorate.testkit.MemberPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds the command line of an etcd member. It has etcd's defaults, except for a larger size limit. */
final class EtcdCommand {
    private EtcdCommand() {}

    /** @param ports the ports of all members, in the order of their ids */
    static List<String> of(Side side, ProcessSettings settings, Path folder, int id, List<MemberPorts> ports) {
        MemberPorts own = ports.get(id - 1);
        String cluster = IntStream.range(0, ports.size())
                .mapToObj(i -> "member-" + (i + 1) + "="
                        + url(settings.peerHost(), ports.get(i).peer()))
                .collect(Collectors.joining(","));
        return List.of(
                requireNonNull(side.code()),
                "--name=member-" + id,
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=" + url(own.client()),
                "--advertise-client-urls=" + url(own.client()),
                "--listen-peer-urls=" + url(own.peer()),
                "--initial-advertise-peer-urls=" + url(settings.peerHost(), own.peer()),
                "--initial-cluster=" + cluster,
                "--quota-backend-bytes=" + (8L << 30));
    }

    private static String url(int port) {
        return url(Members.HOST, port);
    }

    private static String url(String host, int port) {
        return "http://" + host + ":" + port;
    }
}
