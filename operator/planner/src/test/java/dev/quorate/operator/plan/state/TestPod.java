package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.pod.AntiAffinity.Placement;
import dev.quorate.operator.plan.state.ObservedPod.Flag;
import dev.quorate.operator.plan.state.ObservedPod.MemberLabels;
import dev.quorate.operator.plan.state.ObservedPod.Origin;
import dev.quorate.operator.plan.state.ObservedPod.Status;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds an {@link ObservedPod}. By default it is a Ready voter on node "n", and member 1 has the uid "p1". */
public final class TestPod {
    private final int id;
    private final Set<Flag> flags = EnumSet.of(Flag.OURS, Flag.READY);
    private String uid;
    private @Nullable String node = "n";
    private Origin origin = new Origin(Instant.EPOCH, null, null, null, null, null, Placement.ANYWHERE);
    private Status status = new Status(null, 0, null, null, null, null, null);
    private MemberLabels labels = new MemberLabels("true", null);

    public TestPod(int id) {
        this.id = id;
        uid = "p" + id;
    }

    public TestPod(ObservedPod pod) {
        id = pod.id();
        uid = pod.uid();
        node = pod.node();
        origin = pod.origin();
        status = pod.status();
        labels = pod.labels();
        flags.clear();
        flags.addAll(pod.flags());
    }

    public TestPod flag(Flag flag, boolean set) {
        flags.remove(flag);
        if (set) {
            flags.add(flag);
        }
        return this;
    }

    public TestPod uid(String uid) {
        this.uid = uid;
        return this;
    }

    public TestPod node(@Nullable String node) {
        this.node = node;
        return this;
    }

    public TestPod ip(String ip) {
        status = new Status(
                ip,
                status.unreadyMs(),
                status.exitCode(),
                status.trouble(),
                status.detail(),
                status.invalidReply(),
                status.oldRelease());
        return this;
    }

    public TestPod unreadyFor(long ms) {
        flags.remove(Flag.READY);
        status = new Status(status.ip(), ms, null, null, null, null, null);
        return this;
    }

    public TestPod labels(@Nullable String voter, @Nullable String role) {
        labels = new MemberLabels(voter, role);
        return this;
    }

    public TestPod createdFrom(@Nullable String inputHash, @Nullable PodInputs inputs, @Nullable String config) {
        origin = new Origin(Instant.EPOCH, inputHash, inputs, config, null, null, Placement.ANYWHERE);
        return this;
    }

    public TestPod gated(String pvcUid, String admission) {
        origin = new Origin(Instant.EPOCH, null, null, null, pvcUid, admission, Placement.ANYWHERE);
        return this;
    }

    public ObservedPod build() {
        return new ObservedPod(id, "zk-" + id, uid, node, flags, origin, status, labels);
    }
}
