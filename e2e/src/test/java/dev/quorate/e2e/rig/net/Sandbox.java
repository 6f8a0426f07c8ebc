package dev.quorate.e2e.rig.net;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.Tether;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a main class in namespaces of its own. There it can create a {@link Network} without being root, no packet
 * reaches the machine's network, and all its processes and mounts end with it.
 */
public final class Sandbox {
    private static final List<String> UNSHARE =
            List.of("unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc");

    /** There is no name server, and ZooKeeper's code looks up every address. */
    public static final String NO_DNS = "-Djdk.net.hosts.file=/dev/null";

    private Sandbox() {}

    /** Skips the calling test where the system forbids a sandbox. */
    public static void assumeAvailable() throws IOException, InterruptedException {
        var result = Programs.run(inside(List.of("test", "-w", "/dev/net/tun")));
        assumeTrue(
                result.exitCode() == 0 || Boolean.getBoolean("quorate.test.requireTools"),
                "skipped: no user namespaces, or no TUN device: " + result.output());
    }

    public static ProcessBuilder running(Class<?> main, List<String> arguments) {
        List<String> command = Jvm.running(Tether.class.getName(), main.getName());
        command.addAll(1, List.of("-Xms2g", "-XX:-UsePerfData", "-Dzookeeper.sasl.client=false", NO_DNS));
        command.add(command.indexOf("-cp"), "-XX:TieredStopAtLevel=4"); // for the clients' encryption
        command.addAll(arguments);
        return inside(command);
    }

    private static ProcessBuilder inside(List<String> command) {
        var builder = new ProcessBuilder(
                Stream.concat(UNSHARE.stream(), command.stream()).toList());
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        return builder;
    }
}
