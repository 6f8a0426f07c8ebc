package dev.quorate.bench;

import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.LibraryLoad;
import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.Load.Mix;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The three-member ensemble of one side in one run: new processes with empty directories, populated and warmed up. */
final class Contender implements AutoCloseable {
    private static final int MEMBERS = 3;
    /** A new JVM compiles for several seconds, so a mixed workload runs for this many warm-up periods first. */
    private static final int FIRST_WARM_UPS = 6;
    /** With one request in flight, the JVM needs more than one warm-up period to compile the request path. */
    private static final int WARM_UPS_OF_ONE_IN_FLIGHT = 4;

    private final Side side;
    private final ProcessSettings settings;
    private final Members members;
    private final Target target;
    private final Map<Integer, String> roles = new TreeMap<>();

    private Contender(Side side, ProcessSettings settings, Members members, BenchmarkSession.Plan plan) {
        this.side = side;
        this.settings = settings;
        this.members = members;
        this.target = new Target(
                members.clients(),
                members::cpuNanos,
                Duration.ofSeconds(plan.warmUpSeconds()),
                Duration.ofSeconds(plan.seconds()));
    }

    static Contender start(Side side, ProcessSettings settings, BenchmarkSession.Plan plan)
            throws IOException, InterruptedException {
        Members members = Members.start(side.product(), MEMBERS, settings);
        try {
            var contender = new Contender(side, settings, members, plan);
            contender.prepare();
            return contender;
        } catch (IOException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    private void prepare() throws IOException {
        Znodes.prepare(members.clients(), Row.SMALL, Row.LARGE);
        Generator.run(
                Load.pipelined(Mix.MIXED, Row.SMALL),
                target.lasting(target.warmUp().multipliedBy(FIRST_WARM_UPS), Duration.ZERO),
                tls());
        for (MemberProcess member : members.processes()) {
            roles.put(member.id(), member.mode().orElse("not serving"));
        }
    }

    Side side() {
        return side;
    }

    /** Measures one row. On return, all requests are answered and all members are serving. */
    Sample measure(Row.OfEnsemble row) throws IOException, InterruptedException {
        return switch (row) {
            case Row.Throughput throughput ->
                Sample.of(
                        throughput.library()
                                ? LibraryLoad.run(throughput.load(), target)
                                : Generator.run(throughput.load(), warmedFor(throughput.load())));
            case Row.TlsThroughput throughput -> Sample.of(Generator.run(throughput.load(), target, tls()));
            case Row.LeaderGap gap ->
                gap.removal() == Row.Removal.COMMAND && side.product() == Product.ZOOKEEPER
                        ? Sample.of(Double.NaN)
                        : LeaderGaps.measure(members, gap.removal());
        };
    }

    private @Nullable SSLContext tls() {
        var certificate = settings.certificate();
        return certificate == null ? null : certificate.context();
    }

    private Target warmedFor(Load load) {
        return load.alternating()
                ? target.lasting(target.warmUp().multipliedBy(WARM_UPS_OF_ONE_IN_FLIGHT), target.window())
                : target;
    }

    /** Returns the last lines of the members' logs, for a row that failed. */
    String logs() {
        return members.logTails();
    }

    @Override
    public void close() {
        members.close();
    }

    /** Writes the members' flight recordings, if enabled, and prints a summary of each. */
    void printProfiles() throws IOException, InterruptedException {
        Path recordings = settings.recordings();
        if (recordings != null) {
            for (MemberProcess member : members.processes()) {
                member.dumpRecording(recordings);
            }
            for (Map.Entry<Integer, String> role : roles.entrySet()) {
                Profile.print(
                        side.title() + " member " + role.getKey() + ", " + role.getValue(),
                        Profile.file(recordings, side.product(), role.getKey()),
                        System.out);
            }
        }
    }
}
