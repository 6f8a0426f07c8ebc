package dev.quorate.sim.member;

import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.sim.history.Call;

/**
 * Two consecutive server builds. The newer one supports a second feature level, at which setData appends a marker to
 * the data.
 */
public final class SimBuilds {
    public static final int OLDER = 1;
    public static final int NEWER = 2;
    private static final String MARK = "'";

    private SimBuilds() {}

    static FeatureLevels levels(int build) {
        return new FeatureLevels(build, SimBuilds::read);
    }

    private static Txn read(int level, Txn txn) {
        if (level < NEWER) {
            return txn;
        }
        Command command = switch (txn.command()) {
            case Command.SetData set -> read(set);
            case Command.Multi multi -> new Command.Multi(multi.ops().stream().map(SimBuilds::readOp).toList());
            default -> txn.command();
        };
        return new Txn(txn.origin(), txn.seq(), txn.caller(), command);
    }

    private static Command.Op readOp(Command.Op op) {
        return op instanceof Command.SetData set ? read(set) : op;
    }

    private static Command.SetData read(Command.SetData set) {
        Bytes data = set.data();
        return data == null
                ? set
                : new Command.SetData(set.path(), Bytes.utf8(data.text() + MARK), set.version());
    }

    /** Returns the first-level call that has the same effect as this call at the second level. */
    public static Call atSecondLevel(Call call) {
        return switch (call) {
            case Call.SetData set -> new Call.SetData(set.path(), set.data() + MARK, set.version());
            case Call.Multi multi -> new Call.Multi(multi.steps().stream()
                    .map(step -> (Call.Step) atSecondLevel(step)).toList());
            default -> call;
        };
    }
}
