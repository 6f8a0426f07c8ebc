package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.PodInputs;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.ClaimOwner;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the operator's observed state from a {@link World}. */
final class Picture {
    private static final int BUILD_TOO_OLD = 13;

    /** Since when a member has been serving on one Pod, or not serving if {@code podUid} is null. */
    private record Spell(@Nullable String podUid, long sinceMs) {}

    private final World world;
    private final Map<Integer, Spell> spells = new TreeMap<>();
    private final SortedMap<Integer, Long> cutOffSinceMs = new TreeMap<>();

    Picture(World world) {
        this.world = world;
    }

    Observed take() {
        var claims = new TreeMap<Integer, ObservedPvc>();
        world.claims.forEach((id, claim) -> claims.put(id, new ObservedPvc(id, World.NAMES.claim(id), claim.uid,
                Integer.toString(claim.version), claim.identity, claim.foundedMark, claim.removed, claim.toDelete,
                claim.terminating,
                claim.owned ? ClaimOwner.THIS_ENSEMBLE : ClaimOwner.NOBODY, claim.node,
                world.nodeSeen(claim.node), claim.size, claim.capacity, claim.className,
                PodInputs.parse(world.inputs.get(world.owner.uid() + claim.uid)).orElse(null))));
        var pods = new TreeMap<Integer, ObservedPod>();
        var answers = new TreeMap<Integer, MemberReport>();
        world.pods.forEach((id, member) -> {
            pods.put(id, pod(id, member));
            if (world.runs(id)) {
                answers.put(id, answer(id, member));
            }
        });
        var seen = new Observed(world.nowMs, World.NAMES, world.owner, world.spec, world.founded, null, claims, pods,
                answers, List.copyOf(world.objects.values()));
        return seen.with(
                new Observed.Asides(Instant.EPOCH.plusMillis(world.nowMs), world.replace, steadyMs(seen),
                        cutOffMs(seen), world.zones));
    }

    private ObservedPod pod(int id, World.Member member) {
        ModelPvc claim = world.claims.get(id);
        boolean hasProcess = claim != null && claim.processNode != null;
        boolean ready = world.isReady(id);
        return new ObservedPod(id, World.NAMES.pod(id), member.uid, member.begun ? "127.0.0.1" : null, member.node,
                world.owner.controls(member.pod.getMetadata()), member.ended,
                (member.ended || member.terminating) && !hasProcess, member.terminating, ready,
                member.pod.getMetadata().getAnnotations().get(Labels.INPUT_HASH),
                member.pod.getSpec().getVolumes().get(1).getConfigMap().getName(), member.voterLabel,
                null, ready ? 0 : world.nowMs - member.unreadySinceMs, world.isBad(member),
                world.isTooOld(World.image(member)) ? BUILD_TOO_OLD : null,
                trouble(id, member, claim),
                PodInputs.parse(member.pod.getMetadata().getAnnotations().get(Labels.INPUTS)).orElse(null),
                Desired.claimUid(member.pod), Desired.admission(member.pod), member.begun);
    }

    private @Nullable String trouble(int id, World.Member member, @Nullable ModelPvc claim) {
        if (member.ended) {
            return world.rejected.contains(id) ? "its node rejected it (OutOfcpu)" : null;
        }
        if (member.node == null && world.unschedulable.contains(id)) {
            return "cannot be scheduled: insufficient capacity";
        }
        if (member.node == null && claim != null && claim.home != null
                && world.nodeSeen(claim.home) != NodeSeen.READY) {
            return "cannot be scheduled: its volume is on an unavailable node";
        }
        return claim == null ? "cannot be scheduled: its PVC does not exist" : null;
    }

    private SortedMap<Integer, Long> steadyMs(Observed seen) {
        var steadyMs = new TreeMap<Integer, Long>();
        List<Integer> running = Identities.of(seen).map(identity -> Membership.of(seen, identity).running())
                .orElse(List.of());
        for (int id : running) {
            String uid = Diagnosis.serves(seen, id) ? Objects.requireNonNull(world.pods.get(id)).uid : null;
            Spell spell = spells.get(id);
            if (spell == null || !Objects.equals(spell.podUid(), uid)) {
                spell = new Spell(uid, world.nowMs);
                spells.put(id, spell);
            }
            steadyMs.put(id, world.nowMs - spell.sinceMs());
        }
        return steadyMs;
    }

    private SortedMap<Integer, Long> cutOffMs(Observed seen) {
        cutOffSinceMs.keySet().removeIf(id -> !Diagnosis.isCutOff(seen, id));
        seen.pods().keySet().stream().filter(id -> Diagnosis.isCutOff(seen, id))
                .forEach(id -> cutOffSinceMs.putIfAbsent(id, world.nowMs));
        var cutOffMs = new TreeMap<>(cutOffSinceMs);
        cutOffMs.replaceAll((id, sinceMs) -> world.nowMs - sinceMs);
        return cutOffMs;
    }

    private MemberReport answer(int id, World.Member member) {
        ModelPvc claim = Objects.requireNonNull(world.claims.get(id));
        boolean inSync = world.inSync(id);
        Role role = !inSync
                ? Role.LOOKING
                : id == world.leader ? Role.LEADER : world.voters.contains(id) ? Role.FOLLOWER : Role.OBSERVER;
        Committed committed = world.isMember(id) && claim.diskOf != null
                ? new Committed(world.configVersion, world.level, world.highestId, List.copyOf(world.voters),
                        List.copyOf(world.observers), false, List.of())
                : Committed.NONE;
        String stayOut = claim.diskOf == null && !world.voters.isEmpty() ? "its disk is empty" : null;
        return new MemberReport(world.nowMs, member.uid, world.newer.contains(id) ? "v2" : "v1", "0.1.0",
                claim.identity.clusterId(), role,
                inSync ? world.leader : 0, 1, claim.logged, committed, claim.diskOf != null, inSync, stayOut,
                World.supportedLevel(World.image(member)), member.settings, null,
                new MemberReport.Disk(world.full.contains(id), world.full.size() > world.voters.size() / 2), false);
    }
}
