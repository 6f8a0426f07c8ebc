package dev.quorate.images;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.Routes;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The training run of the server. The recorded member goes through a rolling restart: it loads its data, follows under
 * load, takes over, synchronizes a follower, and leads under load. Its profiles therefore fit both roles.
 */
final class ServerTraining {
    static final String MAIN_CLASS = "dev.quorate.ensemble.Main";

    private static final int MEMBERS = 3;
    /** Enough for the optimizing compiler to compile what runs once for each request. */
    private static final int ROUNDS_IN_EACH_ROLE = 8;

    /** A member is probed too rarely to compile that code by itself. Together these exceed the image's threshold. */
    private static final int PROBES_IN_EACH_ROUND = 150;

    private ServerTraining() {}

    /** ZooKeeper's client would log every session of a training run. Call this before anything logs. */
    static void silenceClients() {
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
    }

    static void writeCache(Program server, Path cache, Path work) throws Exception {
        AotCache.write(server, (recorded, folder) -> run(server, recorded, folder), cache, work);
    }

    /** @param server runs the members that are not recorded */
    private static void run(Program server, Program recorded, Path work) throws Exception {
        var quick = server.with("-Xmx256m", "-XX:TieredStopAtLevel=1");
        var ports = TrainingPorts.allocate(MEMBERS);
        var certificate = TrainingCertificate.generate("EC", work);
        try (var trainee = new TrainingMember(work, 1, ports, certificate);
                var second = new TrainingMember(work, 2, ports, certificate);
                var third = new TrainingMember(work, 3, ports, certificate);
                var operator = AdminClient.forPolling(
                        TrainingProcess.STEP_LIMIT, TrainingProcess.STEP_LIMIT, certificate.context())) {
            var all = List.of(trainee, second, third);
            trainee.start(quick.with("-Dzookeeper.snapCount=1000")); // leaves a snapshot and a log to load
            second.start(quick);
            third.start(quick);
            load(all, operator, 1);
            trainee.stop();
            trainee.start(recorded.with("-Dzookeeper.snapCount=15000"));
            load(all, operator, ROUNDS_IN_EACH_ROLE);

            var leader = second.leads() ? second : third;
            var follower = leader.equals(second) ? third : second;
            follower.stop();
            trainee.takeOverFrom(leader);
            follower.start(quick);
            load(all, operator, ROUNDS_IN_EACH_ROLE);
            trainee.stop();
        }
    }

    /** The first member has half of the clients, and is monitored as in Kubernetes. */
    private static void load(List<TrainingMember> members, AdminClient operator, int rounds) throws Exception {
        for (var member : members) {
            member.awaitServing();
        }
        var first = members.getFirst();
        var addresses = Stream.concat(members.stream(), Stream.of(first))
                .map(TrainingMember::clientAddress)
                .toList();
        for (int round = 0; round < rounds; round++) {
            TrainingLoad.run(addresses);
            for (int probe = 0; probe < PROBES_IN_EACH_ROUND; probe++) {
                first.request("GET", Routes.READINESS);
            }
            first.request("GET", Routes.LIVENESS);
            first.request("GET", Routes.METRICS);
            operator.status(URI.create("https://" + first.adminAddress())).get();
        }
    }
}
