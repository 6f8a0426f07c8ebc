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
 * Everything that is seen of one ensemble in one moment.
 *
 * @param nowMs the moment, on the clock that {@link MemberReport#atMs} is of
 * @param founded the cluster that the Ensemble is marked as founded of
 * @param foundAgain consent to found anew
 * @param claims by member id
 * @param pods by member id
 * @param answers by member id, of the present Pods only
 * @param objects the other objects with names of ours, whoever made them, and every ConfigMap of the ensemble
 * @param asides what only some rules look at
 */
public record Observed(long nowMs, Names names, Owner owner, EnsembleSpec spec, @Nullable String founded,
        @Nullable String foundAgain, SortedMap<Integer, ObservedPvc> claims, SortedMap<Integer, ObservedPod> pods,
        SortedMap<Integer, MemberReport> answers, List<HasMetadata> objects, Asides asides) {
    /** An answer older than this says nothing about now: three polls of a settled ensemble. */
    public static final long ANSWER_LIFE_MS = 15_000;

    private static final long JUST_NOW_MS = 3_000;

    private static final long LONGEST_PAUSE_MS = 60_000;

    /**
     * What only some rules look at.
     *
     * @param time of day, by the operator's clock
     * @param replace ids of members that somebody asked to replace
     * @param steadyMs for how long each member serves, or does not, without a break, as far as this operator saw it;
     *     by member id
     * @param cutOffMs for how long members look for a leader while there is one, as far as this operator saw it; by
     *     member id
     * @param zones of the nodes on which members run, by the name of the node; without those that have none
     */
    public record Asides(Instant time, SortedSet<Integer> replace, SortedMap<Integer, Long> steadyMs,
            SortedMap<Integer, Long> cutOffMs, SortedMap<String, String> zones) {
        /** Nobody is to be replaced, and nothing is known of the past. */
        public static final Asides NONE = new Asides(Instant.EPOCH, new TreeSet<>(), new TreeMap<>(),
                new TreeMap<>(), new TreeMap<>());

        public Asides {
            replace = Collections.unmodifiableSortedSet(new TreeSet<>(replace));
            steadyMs = Collections.unmodifiableSortedMap(new TreeMap<>(steadyMs));
            cutOffMs = Collections.unmodifiableSortedMap(new TreeMap<>(cutOffMs));
        }

        /** For how long a member is as it is. */
        public long steadyMs(int id) {
            return steadyMs.getOrDefault(id, 0L);
        }

        /** For how long a member has been cut off from the others; 0 when it is not. */
        public long cutOffMs(int id) {
            return cutOffMs.getOrDefault(id, 0L);
        }
    }

    /** A picture without asides. */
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

    /** What runs in a Pod of somebody else, an earlier Ensemble of this name for example, is no member of this one. */
    private static SortedMap<Integer, MemberReport> ofMembers(SortedMap<Integer, MemberReport> answers,
            SortedMap<Integer, ObservedPod> pods) {
        var ofMembers = new TreeMap<>(answers);
        pods.values().stream().filter(pod -> !pod.ours()).forEach(pod -> ofMembers.remove(pod.id()));
        return ofMembers;
    }

    /** The same with what only some rules look at. */
    public Observed with(Asides others) {
        return new Observed(nowMs, names, owner, spec, founded, foundAgain, claims, pods, answers, objects, others);
    }

    /** The same with another spec. */
    public Observed with(EnsembleSpec other) {
        return new Observed(nowMs, names, owner, other, founded, foundAgain, claims, pods, answers, objects, asides);
    }

    /** The same without the Pod of a member. */
    public Observed without(int id) {
        var others = new TreeMap<>(pods);
        others.remove(id);
        return new Observed(nowMs, names, owner, spec, founded, foundAgain, claims, others, answers, objects, asides);
    }

    /** The answer of a member that speaks of now, in words that the operator understands. */
    public Optional<MemberReport> answer(int id) {
        return heard(id).filter(answer -> answer.apiVersion().equals(MemberReport.API_VERSION));
    }

    /** Whether the member answers in words that the operator does not know yet: it may well serve. */
    public boolean isMisunderstood(int id) {
        return heard(id).isPresent() && answer(id).isEmpty();
    }

    private Optional<MemberReport> heard(int id) {
        return Optional.ofNullable(answers.get(id)).filter(answer -> nowMs - answer.atMs() <= ANSWER_LIFE_MS);
    }

    /** Whether the member answered just now: what is done of free will is not decided on anything older. */
    public boolean isAsked(int id) {
        return answer(id).filter(answer -> nowMs - answer.atMs() <= JUST_NOW_MS).isPresent();
    }

    /**
     * Whether a Pod that its node rejected is left there for a while, since the next one may fare no better: for as
     * long as its member was missing before, so that each pause is about twice the last.
     */
    public boolean isPausing(ObservedPod pod) {
        long missingMs = asides.steadyMs(pod.id()) - pod.unreadyMs();
        return pod.isRejected() && pod.unreadyMs() < Math.min(missingMs, LONGEST_PAUSE_MS);
    }

    /** Hash of what a member takes up only with a restart. */
    public String inputHash() {
        return InputHash.of(spec);
    }

    /** The answers that speak of now. */
    public List<MemberReport> freshAnswers() {
        return answers.keySet().stream().flatMap(id -> answer(id).stream()).toList();
    }

    /** The claims whose members are not removed. */
    public Collection<ObservedPvc> memberClaims() {
        return claims.values().stream().filter(claim -> !claim.removed()).toList();
    }

    /** A live object of the kind and name of the given one. */
    public Optional<HasMetadata> live(HasMetadata like) {
        return live(like.getKind(), like.getMetadata().getName());
    }

    /** A live object by kind and name. */
    public Optional<HasMetadata> live(String kind, String name) {
        return objects.stream()
                .filter(object -> object.getKind().equals(kind) && object.getMetadata().getName().equals(name))
                .findFirst();
    }
}
