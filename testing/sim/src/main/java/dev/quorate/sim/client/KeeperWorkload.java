package dev.quorate.sim.client;

import dev.quorate.sim.history.AclEntry;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.kernel.SimRandom;
import java.util.List;
import java.util.function.Supplier;

/**
 * Generates random client calls that use ClickHouse Keeper's protocol extensions (CreateIfNotExists, CheckNotExists,
 * RemoveRecursive), mixed with reads and ACL changes, in a small tree at {@code /k}.
 */
final class KeeperWorkload {
    private static final double SHARE_OF_CALLS = 0.15;
    private static final int MAX_DEPTH = 3;
    private static final int MAX_LIMIT = 8;

    private final SimRandom random;
    private final Supplier<String> values;

    /** @param values supplies unique data */
    KeeperWorkload(SimRandom random, Supplier<String> values) {
        this.random = random;
        this.values = values;
    }

    /** Draws whether the client's next call comes from this workload. */
    boolean isNext() {
        return random.chance(SHARE_OF_CALLS);
    }

    Call next() {
        return switch (random.below(16)) {
            case 0, 1 -> new Call.Exists(path(), random.chance(0.5));
            case 2, 3 -> new Call.GetChildren(path(), random.chance(0.5));
            case 4, 5, 6 -> new Call.Multi(List.of(write(), write(), write()));
            case 7 ->
                new Call.SetAcl(
                        path(),
                        List.of(new AclEntry(AclEntry.ANYONE, AclEntry.ADMIN | random.below(AclEntry.ALL + 1))));
            case 8 -> new Call.SetAcl(path(), AclEntry.OPEN);
            default -> write();
        };
    }

    private Call.Step write() {
        return switch (random.below(6)) {
            case 0 -> new Call.CheckNotExists(path(), random.below(3) - 1);
            case 1 -> new Call.RemoveRecursive(path(), random.below(MAX_LIMIT + 1));
            default -> new Call.CreateIfNotExists(new Call.Create(path(), values.get(), random.chance(0.1), false));
        };
    }

    private String path() {
        StringBuilder path = new StringBuilder("/k");
        for (int depth = random.below(MAX_DEPTH); depth > 0; depth--) {
            path.append('/').append(random.below(2));
        }
        return path.toString();
    }
}
