package dev.quorate.e2e.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Hosts on one bridge that have no IPv4 address, not even 127.0.0.1, and no route to anything else. Each is a network
 * namespace inside one user namespace, which needs no privileges. A namespace lasts as long as the process that holds it.
 */
final class Ipv6Hosts implements AutoCloseable {
    /** The host that has the bridge. */
    static final int CLIENT = 0;

    private static final String ONLY_IPV6 = "ip link set lo up; ip -4 address flush dev lo; ";

    private final List<Process> holders = new ArrayList<>();

    /** Creates the client's host, and the hosts 1 to {@code count}. */
    Ipv6Hosts(int count) throws IOException, InterruptedException {
        var permitted = Programs.run(new ProcessBuilder("unshare", "--map-root-user", "--net", "true"));
        assumeTrue(
                permitted.exitCode() == 0 || Boolean.getBoolean("quorate.test.requireTools"),
                "skipped: no user namespaces: " + permitted.output());
        hold(new ProcessBuilder("unshare", "--map-root-user", "--net", "cat"));
        configure(CLIENT, "ip link add eth0 type bridge");
        for (int host = 1; host <= count; host++) {
            long pid = hold(on(CLIENT, List.of("unshare", "--net", "cat")));
            shell(
                    CLIENT,
                    "ip link add to%1$d type veth peer name eth0 netns %2$d; ip link set to%1$d master eth0 up"
                            .formatted(host, pid));
            configure(host, "true");
        }
    }

    static String address(int host) {
        return "fd00:61::" + (10 + host);
    }

    /** Returns a command that runs on a host. */
    ProcessBuilder on(int host, List<String> command) {
        var entering = new ArrayList<>(List.of(
                "nsenter",
                "--user",
                "--preserve-credentials",
                "--net",
                "--target=" + holders.get(host).pid()));
        entering.addAll(command);
        return new ProcessBuilder(entering);
    }

    /** {@code cat} echoes a line once it runs in the new namespace, and exits with this process. */
    private long hold(ProcessBuilder cat) throws IOException {
        Process holder = cat.redirectErrorStream(true).start();
        holders.add(holder);
        holder.outputWriter().append("ready\n").flush();
        assertThat(Objects.toString(holder.inputReader().readLine())).isEqualTo("ready");
        return holder.pid();
    }

    private void configure(int host, String first) throws IOException, InterruptedException {
        shell(
                host,
                ONLY_IPV6 + first + "; ip address add " + address(host) + "/64 dev eth0 nodad; ip link set eth0 up");
        assertThat(shell(host, "ip -4 address")).isEmpty();
    }

    private String shell(int host, String script) throws IOException, InterruptedException {
        return Programs.succeed(on(host, List.of("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + script)));
    }

    @Override
    public void close() {
        holders.forEach(Process::destroyForcibly);
    }
}
