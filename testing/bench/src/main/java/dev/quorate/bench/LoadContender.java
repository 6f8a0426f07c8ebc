package dev.quorate.bench;

import dev.quorate.bench.client.Flood;
import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.HotReads;
import dev.quorate.bench.client.LibraryLoad;
import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.Load.Mix;
import dev.quorate.bench.client.LockContention;
import dev.quorate.bench.client.SessionStorm;
import dev.quorate.bench.client.StaleReads;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.Target.Protocol;
import dev.quorate.bench.client.Usage;
import dev.quorate.bench.client.WatchFanOut;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import dev.quorate.testkit.Credential;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A three-member ensemble with a small tree, which is warmed up once and then serves the workloads of clients. */
final class LoadContender implements Contender {
    static final int MEMBERS = 3;

    /** With one request in flight, the JIT compiler sees few requests and needs this many warm-up periods. */
    private static final int SEQUENTIAL_WARM_UPS = 3;

    /** All that an ensemble gets before the rows at ordinary rates. Most ensembles never see a load. */
    private static final int ORDINARY_WARM_UP_WRITES = 1_000;

    private final Members members;
    private final Plan plan;
    private final @Nullable Duration ensembleWarmUp;
    private final Target target;
    private final Set<Workload> warmedUp = new HashSet<>();

    /** @param ensembleWarmUp the time under a mixed load, or null for an ensemble that gets only single writes */
    LoadContender(Side side, ProcessSettings settings, Plan plan, @Nullable Duration ensembleWarmUp)
            throws IOException, InterruptedException {
        Credential certificate = settings.certificate();
        boolean etcd = side.product() == Product.ETCD;
        this.members = Members.start(side, MEMBERS, settings);
        this.plan = plan;
        this.ensembleWarmUp =
                etcd && ensembleWarmUp != null ? plan.warmUp() : ensembleWarmUp; // etcd has no JIT compiler
        this.target = new Target(
                members.clients(),
                etcd ? Protocol.ETCD : Protocol.ZOOKEEPER,
                certificate == null ? null : certificate.context(),
                () -> new Usage(members.cpuNanos(), members.allocatedBytes(), members.fsyncs()),
                plan.leadIn(),
                plan.window());
    }

    @Override
    public Optional<Members> members() {
        return Optional.of(members);
    }

    void createZnodes() throws IOException {
        if (target.protocol() == Protocol.ZOOKEEPER) {
            Znodes.prepare(members.clients(), Workload.SMALL, Workload.LARGE);
        } else {
            // Ten writes per key on average create the keys.
            Generator.run(
                    Load.pipelined(Mix.WRITES, Workload.SMALL).withMinRequests(10_000),
                    target.lasting(Duration.ZERO, Duration.ZERO));
        }
    }

    @Override
    public void prepare() throws IOException {
        createZnodes();
        if (ensembleWarmUp == null) {
            Generator.run(
                    Load.oneInFlight(Mix.WRITES, Workload.SMALL).withMinRequests(ORDINARY_WARM_UP_WRITES),
                    target.lasting(Duration.ZERO, Duration.ZERO));
        } else {
            Generator.run(Load.pipelined(Mix.MIXED, Workload.SMALL), target.lasting(ensembleWarmUp, Duration.ZERO));
        }
    }

    @Override
    public Target target(Workload.SingleWrites workload) throws IOException {
        if (workload.isPaced()) {
            return select(workload.through(), target.lasting(Duration.ZERO, plan.pacedWindow()));
        }
        Duration warmUp = warmedUp.add(workload) ? plan.warmUp().multipliedBy(SEQUENTIAL_WARM_UPS) : plan.leadIn();
        return select(workload.through(), target.lasting(warmUp, plan.window()));
    }

    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        boolean first = warmedUp.add(workload);
        Target timed = first ? target.lasting(firstWarmUp(workload), plan.window()) : target;
        return switch (workload) {
            case Workload.Requests requests ->
                Sample.of(Generator.run(requests.load(), select(requests.through(), timed)));
            case Workload.Flooded flooded -> Sample.of(Flood.run(flooded.load(), timed));
            case Workload.HotZnode hot -> Sample.of(HotReads.run(hot.writesPerSecond(), Workload.SMALL, timed));
            case Workload.ReadAfterWrite reads ->
                Sample.of(StaleReads.run(Workload.SMALL, members.leader().clientSocket(), timed));
            case Workload.LibraryRequests requests -> Sample.of(LibraryLoad.run(requests.load(), timed));
            case Workload.Watchers watchers -> Sample.of(WatchFanOut.run(watchers.count(), Workload.SMALL, timed));
            case Workload.Lock lock -> Sample.of(LockContention.run(lock.contenders(), timed));
            case Workload.Storm storm -> {
                SessionStorm result = SessionStorm.run(storm.sessions(), Workload.SMALL, timed);
                yield Sample.of(result.connectNanos() / Latencies.NANOS_PER_MS, Latencies.of(result.writeLatencies()));
            }
            case Workload.LeaderChange change -> LeaderGaps.measure(members, change, first, plan.leaderChanges());
            default -> throw new IllegalArgumentException("Not a workload for a warm ensemble: " + workload);
        };
    }

    private Target select(Workload.Through through, Target all) throws IOException {
        return switch (through) {
            case ALL -> all;
            case LEADER -> all.only(members.leader().clientSocket());
            case ONE_FOLLOWER -> {
                var followers = new ArrayList<>(members.clients());
                followers.remove(members.leader().clientSocket());
                yield all.only(followers.getFirst());
            }
        };
    }

    private Duration firstWarmUp(Workload workload) {
        return plan.warmUp().multipliedBy(workload instanceof Workload.Lock ? SEQUENTIAL_WARM_UPS : 1);
    }
}
