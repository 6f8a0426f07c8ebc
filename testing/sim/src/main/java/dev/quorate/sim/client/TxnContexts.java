package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.TxnFlags;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.history.TxnContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the {@link TxnContext} of each transaction from the committed log. */
final class TxnContexts {
    private TxnContexts() {}

    static Map<Long, TxnContext> byZxid(List<Entry> committed) {
        Map<Long, TxnContext> contexts = new HashMap<>();
        SizeAllowance allowance = new SizeAllowance();
        int level = 0;
        for (Entry entry : committed) {
            Txn txn = UnknownWriteResolver.decode(entry);
            contexts.put(
                    entry.zxid(),
                    new TxnContext(
                            entry.timeMs(),
                            level,
                            hasTtl(txn.command()),
                            txn.hasFlag(TxnFlags.ENFORCE_QUOTA),
                            allowance.bytes()));
            allowance.apply(entry, txn);
            Configuration configuration = TxnCodec.configuration(entry);
            level = configuration == null ? level : configuration.level();
        }
        return contexts;
    }

    private static boolean hasTtl(Command command) {
        return command instanceof Command.Multi multi
                ? multi.ops().stream().anyMatch(TxnContexts::hasTtl)
                : command instanceof Command.Create create && create.ttlMs() != Command.Create.NO_TTL;
    }
}
