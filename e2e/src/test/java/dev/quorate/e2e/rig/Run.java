package dev.quorate.e2e.rig;

import dev.quorate.e2e.rig.net.Host;
import dev.quorate.e2e.rig.net.Link;
import dev.quorate.e2e.rig.net.Network;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** One scenario on one product, on a network of its own. Its clock starts with {@link #play}. */
final class Run implements AutoCloseable {
    /** Outlasts a run, so that such a session needs no pings. */
    static final int LONG_SESSION_SECONDS = 900;

    /** How long the faults stay on after the probes have stopped, if a milestone is missing. */
    private static final int OVERTIME_MS = 40_000;

    private static final int DEFAULT_MAX_REQUEST_BYTES = 0xfffff;
    /** How long a milestone may take after the faults, which may have prevented a quorum. */
    private static final int RECOVERY_MS = 60_000;

    private final Scenario scenario;
    private final Path programs;
    private final Path folder;
    private final PrintWriter log;
    private final Network network = new Network();
    private final Ensemble ensemble;
    private final List<Host> sites = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final List<ZooKeeper> admins = new ArrayList<>();
    private final List<RunningProbe> probes = new ArrayList<>();
    private final Map<List<Host>, Link> normalLinks = new HashMap<>();
    private final Map<Outcome.Milestone, CompletableFuture<Long>> milestones = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Step> finalChecks = new ArrayList<>();
    private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
    private final List<Exception> failures = new CopyOnWriteArrayList<>();
    private final List<String> failedChecks = new CopyOnWriteArrayList<>();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    private final ExecutorService faults =
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    private volatile long startNs = System.nanoTime();

    interface Step {
        void run() throws Exception;
    }

    Run(Scenario scenario, Product product, Path programs, Path folder) throws IOException, InterruptedException {
        this.scenario = scenario;
        this.programs = programs;
        this.folder = Files.createDirectories(folder);
        this.log = new PrintWriter(Files.newBufferedWriter(folder.resolve("run.log")), true);
        List<String> settings = scenario.events().stream()
                .flatMap(event -> event.settings().stream())
                .toList();
        // Under a CPU limit, a member starts with flags that leave less of its time to the compilers.
        boolean hasCpuLimit = scenario.events().stream().anyMatch(MemberEvents.CpuLimit.class::isInstance);
        var options = new Ensemble.Options(
                scenario.voters(),
                scenario.observers(),
                scenario.tls(),
                DEFAULT_MAX_REQUEST_BYTES,
                settings,
                programs.resolve("slow-fsync"),
                hasCpuLimit ? programs.resolve("compiler.options") : null);
        this.ensemble = new Ensemble(product, options, network, folder);
    }

    /** Starts the members. Their data is in memory, so that other users of the machine's disk cause no fault. */
    void start() throws IOException, InterruptedException {
        sites.addAll(List.of(network.addHost(), network.addHost()));
        for (Member member : ensemble.members()) {
            String data = member.data().toString();
            Programs.succeed(new ProcessBuilder("mount", "-t", "tmpfs", "-o", "mode=700", "data", data));
            closeAtEnd(() -> Programs.succeed(new ProcessBuilder("umount", "--lazy", data)));
        }
        ensemble.start();
    }

    /** Assigns the positions, prepares the events and connects the probes. */
    void prepare() throws Exception {
        members.addAll(ensemble.leaderFirst());
        log("The ids by position are " + members.stream().map(Member::id).toList());
        if (ensemble.product().hasSessions()) {
            try (var visit = host(Site.NEAR).enter()) {
                for (Member member : members) {
                    admins.add(closeAtEnd(
                            new ZooKeeper(member.connectString(false), LONG_SESSION_SECONDS * 1_000, event -> {})));
                    admins.getLast().sync("/");
                }
            }
        }
        for (Event event : scenario.events()) {
            event.prepare(this);
        }
        for (Probe probe : scenario.probes()) {
            probes.add(new RunningProbe(this, probe, probes.size()));
        }
    }

    /** @param isJudged whether to wait for the ensemble's recovery, and count its writes */
    Outcome play(boolean isJudged) throws Exception {
        startNs = System.nanoTime();
        log("The clock starts");
        long endMs = scenario.seconds() * 1_000L;
        steps.forEach(this::asFault);
        probes.forEach(probe -> inBackground(() -> probe.sendUntil(endMs)));
        sleepUntil(endMs);
        List<Experience> seen = probes.stream().map(RunningProbe::experience).toList();
        log("The probes stop");
        awaitMilestones(endMs + OVERTIME_MS);
        if (!failures.isEmpty() && exits().isEmpty()) {
            throw failures.getFirst();
        }
        faults.shutdownNow();
        log("The faults end");
        awaitMilestones(nowMs() + RECOVERY_MS);
        Map<Outcome.Milestone, Long> reached = new TreeMap<>();
        milestones.forEach((milestone, time) -> reached.put(milestone, time.getNow(Outcome.NEVER)));
        List<Outcome.Writes> writes = new ArrayList<>();
        if (isJudged && exits().isEmpty()) {
            for (Step check : finalChecks) {
                check.run();
            }
            probes.forEach(probe -> probe.countWrites().ifPresent(writes::add));
        }
        failedChecks.addAll(exits());
        return new Outcome(seen, reached, writes, List.copyOf(failedChecks));
    }

    /** Records a violation. Unlike an exception, it fails the scenario only on the product that is judged. */
    void failCheck(String violation) {
        failedChecks.add(violation);
    }

    private void awaitMilestones(long untilMs) {
        for (CompletableFuture<Long> time : milestones.values()) {
            time.copy()
                    .completeOnTimeout(Outcome.NEVER, untilMs - nowMs(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Describes the members that have exited although no event stopped them. */
    List<String> exits() {
        return ensemble.members().stream()
                .flatMap(member -> member.unplannedExit().stream())
                .toList();
    }

    long nowMs() {
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    void sleepUntil(long timeMs) throws InterruptedException {
        Thread.sleep(Math.max(0, timeMs - nowMs()));
    }

    /** Registers a step, which gets its own thread. The end of the faults interrupts it. */
    void at(long timeMs, Step step) {
        steps.add(() -> {
            sleepUntil(timeMs);
            step.run();
        });
    }

    /** Registers a check that follows the end of the faults. */
    void atEnd(Step check) {
        finalChecks.add(check);
    }

    /** Starts a step now. If it fails before the end, the run fails. */
    void inBackground(Step step) {
        execute(threads, step);
    }

    /** Starts a step now, which the end of the faults interrupts. */
    void asFault(Step step) {
        execute(faults, step);
    }

    private void execute(ExecutorService executor, Step step) {
        executor.execute(() -> {
            try {
                step.run();
            } catch (Exception failure) {
                failures.add(failure);
            }
        });
    }

    /** The run waits until the caller completes the result with the milestone's duration in milliseconds. */
    CompletableFuture<Long> expect(Outcome.Milestone milestone) {
        return milestones.computeIfAbsent(milestone, unused -> new CompletableFuture<>());
    }

    <T extends AutoCloseable> T closeAtEnd(T resource) {
        resources.add(resource);
        return resource;
    }

    /** Shapes both directions between a host and every member, for the times without a fault. */
    void setDistance(Host host, Link link) throws IOException, InterruptedException {
        for (Member member : members) {
            normalLinks.put(List.of(host, member.host()), link);
            normalLinks.put(List.of(member.host(), host), link);
            network.shapeBothWays(host, member.host(), link);
        }
    }

    Link normalLink(Host from, Host to) {
        return normalLinks.getOrDefault(List.of(from, to), Link.PERFECT);
    }

    /** Creates a new znode, and returns its path. */
    String createZnode(int bytes) throws KeeperException, InterruptedException {
        return admin(0).create("/z", new byte[bytes], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
    }

    /** A near client that stays with one member, and is not judged. */
    ZooKeeper admin(int position) {
        return admins.get(position);
    }

    void log(String text) {
        log.printf("%tT.%<tL %6d ms %s%n", System.currentTimeMillis(), nowMs(), text);
    }

    /** By position. */
    List<Member> members() {
        return members;
    }

    Member member(int position) {
        return members.get(position);
    }

    Host host(Site site) {
        return site == Site.NEAR ? sites.getFirst() : sites.getLast();
    }

    RunningProbe probe(int number) {
        return probes.get(number);
    }

    Network network() {
        return network;
    }

    Ensemble ensemble() {
        return ensemble;
    }

    Path programs() {
        return programs;
    }

    Path folder() {
        return folder;
    }

    /** Java's client takes up to two seconds to close without a server, so all close at once. */
    @Override
    public void close() throws IOException, InterruptedException {
        log.close();
        faults.shutdownNow();
        threads.shutdownNow();
        ensemble.close();
        try (var closing = Executors.newCachedThreadPool()) {
            for (AutoCloseable resource : resources) {
                var unused = closing.submit(() -> {
                    resource.close();
                    return resource;
                });
            }
        }
        faults.close();
        threads.close();
        network.close();
    }
}
