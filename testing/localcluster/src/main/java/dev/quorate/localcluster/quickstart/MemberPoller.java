package dev.quorate.localcluster.quickstart;

import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.MemberStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/** Asks each member for its row of the table. */
final class MemberPoller {
    private final Function<String, MemberStatus> statusOfPod;
    /** The Pods that have answered or have been Ready. They are never shown as starting again. */
    private final Set<String> startedUids = new HashSet<>();

    MemberPoller(Function<String, MemberStatus> statusOfPod) {
        this.statusOfPod = statusOfPod;
    }

    Row row(Pod pod) {
        boolean ready = pod.getStatus().getConditions().stream()
                .anyMatch(condition -> condition.getType().equals("Ready")
                        && condition.getStatus().equals("True"));
        var name = pod.getMetadata().getName();
        if (ready) {
            startedUids.add(pod.getMetadata().getUid());
        }
        try {
            var status = statusOfPod.apply(name);
            startedUids.add(pod.getMetadata().getUid());
            return new Row(
                    name,
                    status.role().name().toLowerCase(Locale.ROOT),
                    "0x" + Long.toHexString(status.lastLoggedZxid()),
                    ready);
        } catch (UncheckedIOException | IllegalStateException silent) {
            return new Row(name, whySilent(pod), "", ready);
        } catch (MalformedBodyException unreadable) {
            return new Row(name, "unreadable", "", ready);
        }
    }

    private String whySilent(Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return "stopping";
        }
        return startedUids.contains(pod.getMetadata().getUid()) ? "unreachable" : "starting";
    }
}
