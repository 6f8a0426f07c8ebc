package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.server.AllocationAgent;
import dev.quorate.bench.server.Build;
import dev.quorate.bench.server.ClassArchives;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.Pod;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import dev.quorate.bench.server.Tarball;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the {@link Contender} for a product and a stage, with the process settings that the stage needs. */
final class Contenders {
    /** The delay between two members in one direction, in {@link Stage#ZONES}. */
    static final Duration ZONE_DELAY = Duration.ofMillis(1);

    /** Without this flag, the first row to fill the heap pays for page faults that an old process does not have. */
    private static final String TOUCHED_HEAP = "-XX:+AlwaysPreTouch";

    private final ProcessSettings settings;
    private final Plan plan;
    private final int znodes;
    private final @Nullable Pod pod;
    private final @Nullable AllocationAgent agent;
    private final ClassArchives archives = new ClassArchives();
    private final Map<Side, ProcessSettings> runtimes = new HashMap<>();

    /**
     * @param pod may be null if no stage needs it
     * @param agent counts the allocations of warm ensembles, or null. It would distort the rows that time a start.
     */
    Contenders(ProcessSettings settings, Plan plan, int znodes, @Nullable Pod pod, @Nullable AllocationAgent agent) {
        this.agent = agent;
        this.pod = pod;
        this.settings = settings;
        this.plan = plan;
        this.znodes = znodes;
    }

    Contender start(Stage stage, Side side) throws IOException, InterruptedException {
        return switch (stage) {
            case ORDINARY -> new LoadContender(side, settings, plan, null);
            case SLOW_ORDINARY ->
                new LoadContender(side, settings.withLauncher(Build.compile("slow-fsync")), plan, null);
            case AGING -> new AgingContender(new LoadContender(side, settings, plan, null));
            case PLAIN -> warm(side, settings);
            case SLOW_FSYNC -> warm(side, settings.withLauncher(Build.compile("slow-fsync")));
            case ZONES ->
                warm(side, settings.withLauncher(Build.compile("slow-fsync")).withPeerDelay(ZONE_DELAY));
            case TLS -> warm(side, settings.withTls());
            case LEADER_CHANGES -> new LoadContender(side, settings.withoutRecordings(), plan, plan.warmUp());
            case NEW_TARBALL -> new StartContender(side, Tarball.unpacked(side, settings.withoutRecordings()));
            case USED_TARBALL -> new StartContender(side, Tarball.used(side, settings.withoutRecordings()));
            case FULL_RESTART -> new RestartContender(Members.start(side, 3, settings.withoutRecordings()));
            case RUNTIME_START -> new StartContender(side, withRuntime(side));
            case RUNTIME_RESTART -> new RestartContender(Members.start(side, 3, withRuntime(side)));
            case START -> new StartContender(side, inPod(side, requireNonNull(pod)));
            case COLD -> new PodContender(side, inPod(side, requireNonNull(pod)), plan);
            case QUIET -> QuietContender.young(quietPods(side), plan);
            case OLD_PODS -> QuietContender.old(quietPods(side), plan);
            case CAPACITY ->
                new CapacityContender(side, inPod(side, requireNonNull(pod).withoutCpuLimit()));
            case TREE -> new TreeContender(side, archives.addTo(settings, side), znodes);
            case LARGE_TREE -> new TreeContender(side, archives.addTo(settings, side), znodes * Row.LARGE_TREE_FACTOR);
        };
    }

    /** Each side trains its cache once. Its members write nothing into the tarball, so every start is like the first. */
    private ProcessSettings withRuntime(Side side) throws IOException {
        ProcessSettings known = runtimes.get(side);
        if (known == null) {
            known = Tarball.withRuntime(side, settings.withoutRecordings());
            runtimes.put(side, known);
        }
        return known;
    }

    private Members quietPods(Side side) throws IOException, InterruptedException {
        return Members.start(side, 3, inPod(side, requireNonNull(pod).withoutCpuLimit()));
    }

    private ProcessSettings inPod(Side side, Pod limits) throws IOException, InterruptedException {
        ProcessSettings plain = settings.withoutRecordings();
        return (side.image() == null && side.product() != Product.ETCD ? archives.addTo(plain, side) : plain)
                .withPod(limits);
    }

    private Contender warm(Side side, ProcessSettings chosen) throws IOException, InterruptedException {
        return new LoadContender(side, chosen.withFlag(TOUCHED_HEAP).withAgent(agent), plan, plan.ensembleWarmUp());
    }
}
