package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.history.TxnContext;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Replays the committed log to compute how many bytes the clients' znodes and ACLs may use: the smallest tree size
 * limit that a voter has announced, less the size of the system znodes and the sessions.
 */
final class SizeAllowance {
    /** Gets no client's write, so its size is that of the system znodes and the sessions. */
    private final DataTree baseline = new DataTree(event -> {}, FeatureLevels.SUPPORTED);

    private final Map<Integer, Long> capacities = new HashMap<>();

    void apply(Entry entry, Txn txn) {
        Command command = txn.command();
        if (command instanceof Command.Op
                || command instanceof Command.Multi
                || command instanceof Command.SetAcl
                || command instanceof Command.TenantChange) {
            return;
        }
        Outcome outcome = baseline.apply(entry.zxid(), entry.timeMs(), txn);
        if (command instanceof Command.AnnounceCapacity capacity && outcome instanceof Outcome.Checked) {
            capacities.put(txn.origin().id(), capacity.bytes());
        }
    }

    long bytes() {
        Configuration configuration = baseline.configuration();
        if (configuration == null || capacities.isEmpty()) {
            return TxnContext.UNLIMITED;
        }
        Stream<ConfigMember> next = configuration.next() == null ? Stream.empty() : configuration.next().stream();
        return Stream.concat(configuration.members().stream(), next)
                .filter(ConfigMember::voter)
                .mapToLong(voter -> capacities.getOrDefault(voter.id(), 0L))
                .filter(capacity -> capacity > 0)
                .map(capacity -> capacity - baseline.sizeBytes())
                .min()
                .orElse(TxnContext.UNLIMITED);
    }
}
