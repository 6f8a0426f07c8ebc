package dev.quorate.operator.plan.state;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.InputHash;
import dev.quorate.operator.desired.Names;
import dev.quorate.operator.desired.Owner;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of everything that the operator has observed about one ensemble. It is the planner's only
 * input.
 *
 * @param nowMs the time of the snapshot, on the same clock as {@link MemberReport#atMs}
 * @param bootstrappedClusterId the cluster id in the Ensemble's {@code quorate.dev/founded} annotation
 * @param rebootstrapToken the value of the Ensemble's {@code quorate.dev/found-again} annotation
 * @param pvcs by member id
 * @param pods by member id
 * @param reports by member id, from the current Pods only
 * @param objects all other objects with one of the ensemble's names, regardless of owner, and all its ConfigMaps
 * @param planningInputs additional inputs that only some rules use
 */
public record Observed(long nowMs, Names names, Owner owner, EnsembleSpec spec, @Nullable String founded,
        @Nullable String foundAgain, SortedMap<Integer, ObservedPvc> claims, SortedMap<Integer, ObservedPod> pods,
        SortedMap<Integer, MemberReport> answers, List<HasMetadata> objects, Asides asides) {
    /** Reports older than this are ignored. It equals three polling intervals of a settled ensemble. */
    public static final long ANSWER_LIFE_MS = 15_000;

    private static final long JUST_NOW_MS = 3_000;

    private static final long LONGEST_PAUSE_MS = 60_000;

    /**
     * Additional inputs that only some rules use. Durations cover only what this operator process has observed.
     *
     * @param time the wall-clock time
     * @param replace the member ids in the replace annotation
     * @param steadyMs how long each member has been continuously serving, or continuously not serving, by member id
     * @param cutOffMs how long each member has been searching for a leader while one exists, by member id
     * @param zones the zone of each node that runs a member, by node name; nodes without a zone are absent
     */
    public record Asides(Instant time, SortedSet<Integer> replace, SortedMap<Integer, Long> steadyMs,
            SortedMap<Integer, Long> cutOffMs, SortedMap<String, String> zones) {
        /** No requested replacements and no history. */
        public static final Asides NONE = new Asides(Instant.EPOCH, new TreeSet<>(), new TreeMap<>(),
                new TreeMap<>(), new TreeMap<>());

        public Asides {
            replace = Collections.unmodifiableSortedSet(new TreeSet<>(replace));
            steadyMs = Collections.unmodifiableSortedMap(new TreeMap<>(steadyMs));
            cutOffMs = Collections.unmodifiableSortedMap(new TreeMap<>(cutOffMs));
        }

        /** Returns how long the member has been continuously serving, or continuously not serving. */
        public long steadyMs(int id) {
            return steadyMs.getOrDefault(id, 0L);
        }

        /** Returns how long the member has been cut off from the others, or 0. */
        public long cutOffMs(int id) {
            return cutOffMs.getOrDefault(id, 0L);
        }
    }

    /** Creates a snapshot without additional planning inputs. */
    public Observed(long nowMs, Names names, Owner owner, EnsembleSpec spec, @Nullable String founded,
            @Nullable String foundAgain, SortedMap<Integer, ObservedPvc> claims, SortedMap<Integer, ObservedPod> pods,
            SortedMap<Integer, MemberReport> answers, List<HasMetadata> objects) {
        this(nowMs, names, owner, spec, founded, foundAgain, claims, pods, answers, objects, Asides.NONE);
    }

    public Observed {
        claims = Collections.unmodifiableSortedMap(new TreeMap<>(claims));
        pods = Collections.unmodifiableSortedMap(new TreeMap<>(pods));
        answers = Collections.unmodifiableSortedMap(ofMembers(answers, pods));
        objects = List.copyOf(objects);
    }

    /** Drops reports from Pods with another owner, such as an earlier Ensemble of the same name. */
    private static SortedMap<Integer, MemberReport> ofMembers(SortedMap<Integer, MemberReport> answers,
            SortedMap<Integer, ObservedPod> pods) {
        var ofMembers = new TreeMap<>(answers);
        pods.values().stream().filter(pod -> !pod.ours()).forEach(pod -> ofMembers.remove(pod.id()));
        return ofMembers;
    }

    /** Returns a copy with other planning inputs. */
    public Observed with(Asides others) {
        return new Observed(nowMs, names, owner, spec, founded, foundAgain, claims, pods, answers, objects, others);
    }

    /** Returns a copy with another spec. */
    public Observed with(EnsembleSpec other) {
        return new Observed(nowMs, names, owner, other, founded, foundAgain, claims, pods, answers, objects, asides);
    }

    /** Returns a copy without the Pod of the given member. */
    public Observed without(int id) {
        var others = new TreeMap<>(pods);
        others.remove(id);
        return new Observed(nowMs, names, owner, spec, founded, foundAgain, claims, others, answers, objects, asides);
    }

    /** Returns the member's report if it is fresh and uses the supported admin API version. */
    public Optional<MemberReport> answer(int id) {
        return heard(id).filter(answer -> answer.apiVersion().equals(MemberReport.API_VERSION));
    }

    /**
     * Whether the member responds with an admin API version that the operator does not support. It may well be serving.
     */
    public boolean isMisunderstood(int id) {
        return heard(id).isPresent() && answer(id).isEmpty();
    }

    private Optional<MemberReport> heard(int id) {
        return Optional.ofNullable(answers.get(id)).filter(answer -> nowMs - answer.atMs() <= ANSWER_LIFE_MS);
    }

    /** Whether the member reported within the last few seconds. Voluntary disruptions never rely on older reports. */
    public boolean isAsked(int id) {
        return answer(id).filter(answer -> nowMs - answer.atMs() <= JUST_NOW_MS).isPresent();
    }

    /**
     * Whether a Pod that its node rejected is left in place for now, because the next one may be rejected too. The
     * delay equals the time for which the member was already down, so it roughly doubles with each attempt.
     */
    public boolean isPausing(ObservedPod pod) {
        long missingMs = asides.steadyMs(pod.id()) - pod.unreadyMs();
        return pod.isRejected() && pod.unreadyMs() < Math.min(missingMs, LONGEST_PAUSE_MS);
    }

    /** Returns the hash of the spec fields that require a restart. */
    public String inputHash() {
        return InputHash.of(spec);
    }

    /** Returns all reports that are fresh and use the supported admin API version. */
    public List<MemberReport> freshAnswers() {
        return answers.keySet().stream().flatMap(id -> answer(id).stream()).toList();
    }

    /** Returns the PVCs that are not marked as removed. */
    public Collection<ObservedPvc> memberClaims() {
        return claims.values().stream().filter(claim -> !claim.removed()).toList();
    }

    /** Returns the live object with the same kind and name as the given one. */
    public Optional<HasMetadata> live(HasMetadata like) {
        return live(like.getKind(), like.getMetadata().getName());
    }

    /** Returns the live object with the given kind and name. */
    public Optional<HasMetadata> live(String kind, String name) {
        return objects.stream()
                .filter(object -> object.getKind().equals(kind) && object.getMetadata().getName().equals(name))
                .findFirst();
    }
}
