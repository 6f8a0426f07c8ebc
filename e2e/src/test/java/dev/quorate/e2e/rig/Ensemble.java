package dev.quorate.e2e.rig;

import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.rig.net.Network;
import dev.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** The members of one product on a network. */
public final class Ensemble implements AutoCloseable {
    /** For each step of a set-up, on a busy machine. */
    static final Duration LIMIT = Duration.ofMinutes(3);

    private final Product product;
    private final Options options;
    private final List<Member> members = new ArrayList<>();
    private final @Nullable Certificates certificates;

    /**
     * @param tls between the members, and on a second client port
     * @param settings further lines of zoo.cfg
     * @param slowFsync the compiled {@code slow-fsync.c}, or null for disks that cannot be slowed down
     * @param compilerOptions an argument file for Quorate's JVMs, or null for the JVM's defaults
     */
    public record Options(
            int voters,
            int observers,
            boolean tls,
            int maxRequestBytes,
            List<String> settings,
            @Nullable Path slowFsync,
            @Nullable Path compilerOptions) {}

    /** Adds a host for each member, and starts no process. */
    public Ensemble(Product product, Options options, Network network, Path folder)
            throws IOException, InterruptedException {
        this.product = product;
        this.options = options;
        for (int id = 1; id <= options.voters() + options.observers(); id++) {
            members.add(new Member(this, id, network.addHost(), folder.resolve(Integer.toString(id))));
        }
        certificates = options.tls()
                ? new Certificates(
                        folder.resolve("tls"),
                        members.stream().map(member -> member.host().address()))
                : null;
    }

    /** Returns when all members serve. */
    public void start() throws IOException, InterruptedException {
        for (Member member : members) {
            member.startOnHost();
        }
        ServerProcess.awaitServing(members, LIMIT);
    }

    /** Waits for a leader. The other members follow it in the order of their ids, so observers are last. */
    public List<Member> leaderFirst() {
        Member leader = await("a leader")
                .atMost(LIMIT)
                .dontCatchUncaughtExceptions()
                .until(() -> members.stream().filter(Member::isLeader).findFirst(), Optional::isPresent)
                .orElseThrow();
        return members.stream()
                .sorted(Comparator.comparing(member -> !member.equals(leader)))
                .toList();
    }

    /** Returns the settings for Java's client, which select TLS if the ensemble has it. */
    public ZKClientConfig clientConfig() {
        return certificates == null ? new ZKClientConfig() : certificates.clientConfig();
    }

    public Product product() {
        return product;
    }

    public Options options() {
        return options;
    }

    List<Member> members() {
        return members;
    }

    @Nullable
    Certificates certificates() {
        return certificates;
    }

    @Override
    public void close() {
        members.forEach(Member::close);
    }
}
