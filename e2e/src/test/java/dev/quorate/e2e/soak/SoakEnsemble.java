package dev.quorate.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.DeleteTenantRequest;
import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MemberStatus.Role;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerNetwork;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** The soak's three members, and the states that it waits for. A wait fails at once if a member has exited. */
final class SoakEnsemble implements AutoCloseable {
    /** Only a member that is stuck takes this long, however busy the machine is. */
    static final Duration LIMIT = Duration.ofMinutes(10);

    private final String token = UUID.randomUUID().toString();
    private final AdminClient admin = new AdminClient(Duration.ofSeconds(30), Duration.ofSeconds(30));
    private final PeerNetwork network = new PeerNetwork(Duration.ofMillis(1));
    private final SoakTls tls;
    private final EnsembleProcesses processes;

    SoakEnsemble(Path folder, Path compilerOptions) throws IOException {
        tls = new SoakTls(folder.resolve("tls"));
        var settings = new HashMap<>(tls.settings());
        settings.put("quorate.adminTokenFile", "" + Files.writeString(folder.resolve("admin.token"), token));
        settings.put("snapCount", "3000");
        settings.put("extendedTypesEnabled", "true");
        settings.put("znode.container.checkIntervalMs", "2000");
        // The flags of bin/quorate-server.
        var flags = new ArrayList<>(List.of(
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:+UseCompactObjectHeaders",
                "-XX:+ExitOnOutOfMemoryError",
                "@" + Files.copy(compilerOptions, folder.resolve("compiler.options"))));
        Path eager = compilerOptions.resolveSibling("eager-compiler.options");
        flags.add("@" + Files.copy(eager, folder.resolve(eager.getFileName())));
        flags.add("-XX:+HeapDumpOnOutOfMemoryError");
        flags.add("-Dio.netty.leakDetection.level=simple");
        flags.addAll(ResourceProbe.JVM_FLAGS);
        Stream.of(System.getenv().getOrDefault("QUORATE_JVM_FLAGS", "").split("\\s+"))
                .filter(flag -> !flag.isEmpty())
                .forEach(flags::add);
        processes = EnsembleProcesses.prepare(
                new EnsembleProcesses.Options(
                        ServerKind.QUORATE, folder, 3, settings, flags, EnsembleProcesses.ownClassPath()),
                network);
    }

    static ConditionFactory waitFor(String what) {
        return await(what)
                .dontCatchUncaughtExceptions()
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250));
    }

    static Path data(MemberProcess member) {
        return member.folder().resolve("data");
    }

    void start() throws IOException {
        for (MemberProcess member : members()) {
            member.start();
        }
        awaitHealed();
        assertThat(awaitIdleAndEqual().level()).isGreaterThanOrEqualTo(FeatureLevel.THREE);
    }

    List<MemberProcess> members() {
        return processes.members();
    }

    /** The member whose process runs from the first round to the last, because a restart would hide a leak. */
    MemberProcess longLived() {
        return processes.member(1);
    }

    /** The members that faults may restart. */
    List<MemberProcess> restartable() {
        return members().subList(1, 3);
    }

    String connectString() {
        return processes.connectString();
    }

    PeerNetwork network() {
        return network;
    }

    SoakTls tls() {
        return tls;
    }

    String token() {
        return token;
    }

    List<MemberStatus> statuses() {
        return members().stream().map(this::status).toList();
    }

    private MemberStatus status(MemberProcess member) {
        member.checkAlive();
        MemberStatus status = answer(admin.status(member.adminAddress()));
        if (status.divergence() != null) {
            throw new IllegalStateException("Member " + member.id() + " reports " + status.divergence());
        }
        return status;
    }

    /** Waits until all members vote and follow one leader, and returns their statuses. */
    List<MemberStatus> awaitHealed() {
        return awaitStatuses("all members serve under one leader", SoakEnsemble::isHealed);
    }

    private static boolean isHealed(List<MemberStatus> all) {
        MemberStatus first = all.getFirst();
        return all.stream()
                .allMatch(status -> status.isServing()
                        && !status.awaitsReadmission()
                        && (status.role() == Role.LEADER || status.role() == Role.FOLLOWER)
                        && status.change() == null
                        && status.epoch() == first.epoch()
                        && status.leader() == first.leader());
    }

    /** Waits until no session or watch is left and the trees are equal, and returns one member's status. */
    MemberStatus awaitIdleAndEqual() {
        return awaitStatuses("the members are idle and equal", SoakEnsemble::isIdleAndEqual)
                .getFirst();
    }

    /** Also waits until the containers and TTL znodes are deleted, which leaves this many znodes. */
    void awaitIdleAndEqual(long znodes) {
        awaitStatuses(
                "the members are idle and equal, with " + znodes + " znodes",
                all -> isIdleAndEqual(all) && all.getFirst().znodes() == znodes);
    }

    private static boolean isIdleAndEqual(List<MemberStatus> all) {
        MemberStatus first = all.getFirst();
        return isHealed(all)
                && all.stream()
                        .allMatch(status -> status.sessions() == 0
                                && status.watches() == 0
                                && status.appliedZxid() == first.appliedZxid()
                                && status.digest().equals(first.digest()));
    }

    List<MemberStatus> awaitStatuses(String what, Predicate<List<MemberStatus>> condition) {
        return waitFor(what).ignoreException(NoAnswer.class).until(this::statuses, condition);
    }

    void makeLeader(MemberProcess member) {
        retry("member " + member.id() + " leads", () -> {
            List<MemberStatus> all = statuses();
            int leader = all.getFirst().leader();
            if (isHealed(all) && leader != member.id()) {
                var request = new HandOverRequest((long) member.id());
                answer(admin.handOver(processes.member(leader).adminAddress(), token, request));
            }
            return isHealed(all) && leader == member.id();
        });
    }

    /** Returns when every member knows the tenant, so that none refuses its first login. */
    void createTenant(TenantSpec tenant) {
        var request = new SetTenantRequest(tenant, false, null);
        retry(tenant + " exists", () -> {
            long zxid = answer(admin.setTenant(longLived().adminAddress(), token, request))
                    .version();
            return statuses().stream().allMatch(status -> status.appliedZxid() >= zxid);
        });
    }

    void deleteTenant(String name) {
        var request = new DeleteTenantRequest(name, true, null);
        retry(
                "tenant " + name + " is deleted",
                () -> answer(admin.deleteTenant(longLived().adminAddress(), token, request))
                        .tenants()
                        .isEmpty());
    }

    /** On a busy machine, an election can interrupt any command. */
    private void retry(String what, Supplier<Boolean> attempt) {
        waitFor(what)
                .failFast(() -> members().forEach(MemberProcess::checkAlive))
                .ignoreException(NoAnswer.class)
                .until(attempt::get);
    }

    /** A member has refused a request, or has not answered it in time. */
    private static final class NoAnswer extends RuntimeException {
        NoAnswer(Exception cause) {
            super(cause);
        }
    }

    private static <T> T answer(CompletableFuture<T> request) {
        try {
            return request.get();
        } catch (ExecutionException failed) {
            throw new NoAnswer(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /** Netty follows a sample of its buffers, and logs each that was collected without a release. */
    void requireNoLeakedBuffer() throws IOException {
        for (MemberProcess member : members()) {
            try (Stream<String> lines = Files.lines(member.log(), StandardCharsets.ISO_8859_1)) {
                assertThat(lines.filter(line -> line.contains("LEAK:")))
                        .as("leaked buffers in %s", member.log())
                        .isEmpty();
            }
        }
    }

    /** Shows that the disks alone have every write, including the disk of the long-lived member. */
    void crashAndRestartAll() throws IOException {
        MemberStatus before = awaitIdleAndEqual();
        members().forEach(MemberProcess::kill);
        for (MemberProcess member : members()) {
            member.start();
        }
        assertThat(awaitIdleAndEqual().digest())
                .as("digest of the tree after all members have restarted")
                .isEqualTo(before.digest());
    }

    /** Writes each running member's status and thread dump into its folder, and the long-lived member's heap. */
    void saveDiagnostics() throws IOException, InterruptedException {
        for (MemberProcess member : members()) {
            Files.writeString(
                    member.folder().resolve("status.json"), member.status().orElse("null"));
            if (member.isAlive()) {
                member.resume();
                String heap = member.equals(longLived()) ? "GC.heap_dump heap.hprof" : "GC.heap_info";
                Files.writeString(
                        member.folder().resolve("threads.txt"),
                        ResourceProbe.jcmd(member, "Thread.print", heap).output());
            }
        }
    }

    @Override
    public void close() {
        processes.close();
        network.close();
        admin.close();
    }
}
