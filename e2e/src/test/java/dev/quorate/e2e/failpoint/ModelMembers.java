package dev.quorate.e2e.failpoint;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.ErrorResponse;
import dev.quorate.admin.HandOverResponse;
import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MemberStatus.Role;
import dev.quorate.admin.MemberStatusBuilder;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.admin.ReconfigResponse;
import dev.quorate.admin.RecoverRequest;
import dev.quorate.admin.RecoverResponse;
import dev.quorate.admin.TlsStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Simulates the members of an ensemble by answering the admin API's status requests and commands. All members share one
 * configuration, which changes instantly.
 */
final class ModelMembers {
    /** The highest feature level that the model members support. */
    static final int SUPPORTED_LEVEL = 3;

    private final SortedSet<Integer> voters = new TreeSet<>();
    private final SortedSet<Integer> observers = new TreeSet<>();
    private final Set<Integer> running = new TreeSet<>();
    private final List<String> quorumLosses = new ArrayList<>();
    private int highestId;
    private long version;
    private int level = 1;
    private int leader;

    /** An HTTP response. */
    record Response(int code, String body) {
        static Response of(int code, Record body) {
            return new Response(code, AdminJson.write(body));
        }

        static Response error(int code, String message) {
            return of(code, new ErrorResponse(null, message));
        }
    }

    synchronized void bootstrap(int members) {
        for (int id = 1; id <= members; id++) {
            voters.add(id);
        }
        highestId = members;
        version = 1;
    }

    /** Replaces the configuration with that of a backup that was restored for this member. */
    synchronized void restore(int id) {
        voters.clear();
        observers.clear();
        voters.add(id);
        highestId = id;
        version++;
    }

    synchronized Set<Integer> voters() {
        return Set.copyOf(voters);
    }

    /** Changes with every successful command. */
    synchronized String state() {
        return "version " + version + ", leader " + leader;
    }

    /** One entry for each time that the bootstrapped ensemble had no quorum. */
    synchronized List<String> quorumLosses() {
        return List.copyOf(quorumLosses);
    }

    synchronized void running(Collection<Integer> ids) {
        running.clear();
        running.addAll(ids);
        if (!voters.isEmpty() && !hasQuorum()) {
            quorumLosses.add(voters + " vote, " + running + " run");
        }
        if (!running.contains(leader) || !voters.contains(leader)) {
            leader = voters.stream().filter(running::contains).findFirst().orElse(0);
        }
    }

    private boolean hasQuorum() {
        return voters.stream().filter(running::contains).count() > voters.size() / 2;
    }

    synchronized Response handOver(int asked) {
        if (asked != leader) {
            return Response.error(409, "This member is not the leader");
        }
        leader = voters.stream()
                .filter(id -> id != asked && running.contains(id))
                .findFirst()
                .orElse(asked);
        return Response.of(202, new HandOverResponse("handing over"));
    }

    /** As the members of a release do, so that no raise of the level is due. */
    synchronized void startAtHighestLevel() {
        level = SUPPORTED_LEVEL;
    }

    synchronized int level() {
        return level;
    }

    synchronized Response raiseLevel(String body) {
        int asked = (int) AdminJson.readRequest(body, LevelRequest.class).level();
        if (asked != level + 1 || asked > SUPPORTED_LEVEL) {
            return Response.error(400, "The feature level is " + level);
        }
        level = asked;
        version++;
        return Response.of(200, new ReconfigResponse("", version, version));
    }

    /** Makes the addressed member the only voter if no quorum is left. A repeated request succeeds. */
    synchronized Response recover(int asked, String body) {
        var lost = new TreeSet<Integer>();
        AdminJson.readRequest(body, RecoverRequest.class).lost().forEach(id -> lost.add(id.intValue()));
        var left = new TreeSet<>(voters);
        left.addAll(observers);
        if (!left.removeAll(lost)) {
            return Response.of(200, new RecoverResponse.Recovered("", version));
        }
        if (hasQuorum()
                || !voters.contains(asked)
                || !running.containsAll(left)
                || lost.stream().anyMatch(running::contains)) {
            return Response.error(409, "A quorum may be left");
        }
        voters.clear();
        voters.add(asked);
        left.remove(asked);
        observers.clear();
        observers.addAll(left);
        leader = asked;
        version++;
        return Response.of(200, new RecoverResponse.Recovered("", version));
    }

    synchronized Response reconfig(String body) {
        var request = AdminJson.readRequest(body, ReconfigRequest.class);
        if (Objects.requireNonNull(request.fromVersion()) != version) {
            return Response.error(409, "The configuration has changed");
        }
        var nextVoters = new TreeSet<>(voters);
        var nextObservers = new TreeSet<>(observers);
        for (String text : Objects.requireNonNull(request.add())) {
            int id = Integer.parseInt(text.substring("server.".length(), text.indexOf('=')));
            boolean given = id <= highestId && !voters.contains(id) && !observers.contains(id);
            if (given || !running.contains(id)) {
                return Response.error(400, "Member " + id + " cannot join");
            }
            (text.contains(":observer") ? nextObservers : nextVoters).add(id);
            (text.contains(":observer") ? nextVoters : nextObservers).remove(id);
        }
        Objects.requireNonNull(request.remove()).forEach(id -> {
            nextVoters.remove(id);
            nextObservers.remove(id);
        });
        voters.clear();
        voters.addAll(nextVoters);
        observers.clear();
        observers.addAll(nextObservers);
        highestId = Math.max(highestId, Math.max(voters.last(), observers.isEmpty() ? 0 : observers.last()));
        version++;
        return Response.of(200, new ReconfigResponse("", version, version));
    }

    /** The body of {@code /v1/status}. */
    synchronized String status(int id, String cluster, boolean hasData, TlsStatus tls) {
        boolean member = voters.contains(id) || observers.contains(id);
        boolean inSync = hasData && hasQuorum() && (member || id > highestId);
        var role = !hasData ? Role.BOOTSTRAPPING : !inSync ? Role.LOOKING : id == leader ? Role.LEADER : Role.FOLLOWER;
        return AdminJson.write(MemberStatusBuilder.memberStatus()
                .apiVersion(MemberStatus.API_VERSION)
                .version("model")
                .id(id)
                .clusterId(cluster)
                .incarnation("0")
                .boot(1)
                .level(level)
                .supportedLevel(SUPPORTED_LEVEL)
                .role(role)
                .epoch(1)
                .leader(inSync ? leader : 0)
                .lastLoggedZxid(0)
                .committedZxid(0)
                .appliedZxid(0)
                .configVersion(version)
                .highestId(highestId)
                .voters(List.copyOf(voters))
                .observers(List.copyOf(observers))
                .members(List.of())
                .learners(List.of())
                .founded(hasData)
                .inSync(inSync)
                .awaitsReadmission(false)
                .clientAddress("")
                .sessions(0)
                .connections(0)
                .znodes(0)
                .watches(0)
                .digest("0")
                .diskUsableBytes(0)
                .diskShort(false)
                .writesRefused(false)
                .settings(new TreeMap<>())
                .treeSize(new MemberStatus.TreeSize(0, 0, false))
                .tls(tls)
                .peerKeyIds(List.of())
                .heap(new MemberStatus.Heap(0, 0))
                .memoryBudget(new MemberStatus.MemoryBudget(0, 0, 0, 0, 0))
                .migration(new MigrationStatus(MigrationStatus.Phase.NONE, 0, 0, 0, true, 0, 0, null))
                .zone("")
                .diskSlow(false)
                .handedOverEpoch(0L)
                .limits(List.of())
                .slowLinks(List.of())
                .twins(List.of())
                .dialFailures(List.of())
                .build());
    }
}
