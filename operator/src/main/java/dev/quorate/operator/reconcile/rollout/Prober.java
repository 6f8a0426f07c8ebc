package dev.quorate.operator.reconcile.rollout;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.RecentDigests;
import dev.quorate.crds.EnsembleRolloutStatus.Entry;
import dev.quorate.crds.EnsembleRolloutStatus.Phase;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.plan.fleet.Assignment;
import dev.quorate.operator.plan.fleet.EntryReason;
import dev.quorate.operator.plan.fleet.Probe;
import dev.quorate.operator.reconcile.fleet.Fleet;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the members of a rollout's unfinished ensembles for their sessions and digests. It never waits for them. */
final class Prober {
    /** For an ensemble that soaks, or whose members did not respond. */
    private static final Duration SHORT_PERIOD = Duration.ofSeconds(2);

    private static final Duration LONG_PERIOD = Duration.ofSeconds(30);

    /** The probes by the uid of the Ensemble. The newer one may still be under way. */
    private record Probes(@Nullable Probe older, CompletableFuture<Probe> newer) {
        @Nullable
        Probe latest() {
            return newer.isDone() ? newer.join() : older;
        }
    }

    private final Map<String, Probes> probes = new HashMap<>();

    @Nullable
    Probe latest(String uid) {
        Probes known = probes.get(uid);
        return known == null ? null : known.latest();
    }

    /**
     * Starts the probes that are due, and forgets those of all other ensembles.
     *
     * @param seen by the uid of the Ensemble
     */
    void probe(List<Entry> entries, Map<String, Fleet.Seen> seen, Instant now) {
        var wanted = new HashSet<String>();
        for (Entry entry : entries) {
            Fleet.Seen ensemble = seen.get(entry.uid());
            if (ensemble != null && entry.phase() != Phase.Updated && !EntryReason.SkipRequested.isOf(entry)) {
                wanted.add(entry.uid());
                if (isDue(entry, now)) {
                    probes.put(entry.uid(), new Probes(latest(entry.uid()), ask(ensemble.members(), now)));
                }
            }
        }
        probes.keySet().retainAll(wanted);
    }

    private boolean isDue(Entry entry, Instant now) {
        Probes known = probes.get(entry.uid());
        if (known == null || !known.newer.isDone()) {
            return known == null;
        }
        Probe last = known.newer.join();
        boolean often = Assignment.isActive(entry.phase()) || last.sessions() == null;
        return !now.isBefore(last.at().plus(often ? SHORT_PERIOD : LONG_PERIOD));
    }

    private static CompletableFuture<Probe> ask(SortedMap<String, AdminClients.Endpoint> members, Instant now) {
        List<CompletableFuture<Optional<Probe.Response>>> responses = members.entrySet().stream()
                .map(member -> ask(member.getKey(), member.getValue()))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> Probe.of(
                        now,
                        responses.stream()
                                .flatMap(response -> response.join().stream())
                                .toList()));
    }

    /** Under load the members are at different zxids, and only their recent digests overlap. */
    private static CompletableFuture<Optional<Probe.Response>> ask(String pod, AdminClients.Endpoint member) {
        return member.client()
                .status(member.address())
                .thenCombine(
                        member.client()
                                .recentDigests(member.address())
                                .exceptionally(failure -> new RecentDigests(List.of())),
                        (status, recent) -> Optional.of(status)
                                .filter(MemberStatus::isServing)
                                .map(serving -> response(pod, serving, recent)))
                .exceptionally(failure -> Optional.empty());
    }

    private static Probe.Response response(String pod, MemberStatus status, RecentDigests recent) {
        var digests = new HashMap<Long, Long>();
        recent.digests().forEach(digest -> digests.put(digest.zxid(), digest.digest()));
        digests.put(status.appliedZxid(), Long.parseUnsignedLong(status.digest(), 16));
        MemberStatus.Divergence divergence = status.divergence();
        return new Probe.Response(
                pod, status.sessions(), digests, divergence == null ? List.of() : divergence.members());
    }
}
