package dev.quorate.operator.plan;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The part of a {@link ClusterModel} that has epochs, slow disks and client connections. */
final class ModelBalance {

    /** Members that report a slow disk. As leaders they hand over, like those that are low on disk space. */
    final Set<Integer> slow = new TreeSet<>();

    final Set<Integer> slowLinks = new TreeSet<>();
    /** Members that fail to take over, so that the old leader is elected again. */
    final Set<Integer> refusing = new TreeSet<>();

    final Map<Integer, Integer> connections = new TreeMap<>();
    /** Whether disconnected clients come back to the same member. */
    boolean clientsInsist;

    private final ClusterModel cluster;
    private int epochLeader;
    private long epoch = 1;
    private long epochSinceMs;

    ModelBalance(ClusterModel cluster) {
        this.cluster = cluster;
    }

    void settle() {
        if (!isFit(cluster.leader) && cluster.leader != 0) {
            cluster.leader =
                    cluster.voters.stream().filter(this::isFit).findFirst().orElse(cluster.leader);
        }
        epoch();
    }

    private boolean isFit(int id) {
        return cluster.inSync(id) && !slow.contains(id) && !cluster.full.contains(id);
    }

    long epoch() {
        if (cluster.leader != epochLeader) {
            epochLeader = cluster.leader;
            epoch++;
            epochSinceMs = cluster.nowMs;
        }
        return epoch;
    }

    void skipTo(long later) {
        epoch = later;
    }

    long epochMs() {
        epoch();
        return cluster.nowMs - epochSinceMs;
    }

    Optional<String> zone(int id) {
        return Optional.ofNullable(cluster.pods.get(id))
                .map(member -> member.node)
                .map(node -> cluster.zones.get(node));
    }

    void moveLeader(int successor) {
        if (isFit(successor) && cluster.voters.contains(successor)) {
            epochLeader = 0;
            cluster.leader = refusing.contains(successor) ? cluster.leader : successor;
        }
    }

    int connections(int id) {
        return connections.getOrDefault(id, 0);
    }

    /** The member closes up to a tenth of its connections, and the clients spread over the other members. */
    int rebalance(int member, long targetConnections) {
        List<Integer> others =
                cluster.serving().stream().filter(id -> id != member).toList();
        int own = connections(member);
        int closed = Math.clamp(own - targetConnections, 0, Math.ceilDiv(own, 10));
        for (int i = 0; i < closed && !clientsInsist && !others.isEmpty(); i++) {
            connections.merge(member, -1, Integer::sum);
            connections.merge(others.get((own + i) % others.size()), 1, Integer::sum);
        }
        return closed;
    }
}
