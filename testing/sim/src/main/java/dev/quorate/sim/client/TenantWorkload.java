package dev.quorate.sim.client;

import dev.quorate.sim.history.AclEntry;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.kernel.SimRandom;
import java.util.List;
import java.util.function.Supplier;

/**
 * Generates random client calls in a small tree at {@code /n}, where {@link TenantAdmin} puts most tenants. A client
 * does not know which tenant it belongs to, so its calls go inside, above and outside its subtree.
 */
final class TenantWorkload {
    private static final String TOP = "/n";
    private static final double SHARE_OF_CALLS = 0.5;

    private final SimRandom random;
    private final Supplier<String> values;
    private final String user;

    /** @param values supplies unique data */
    TenantWorkload(SimRandom random, Supplier<String> values, String user) {
        this.random = random;
        this.values = values;
        this.user = user;
    }

    /** Draws whether the client's next call comes from this workload. */
    boolean isNext() {
        return random.chance(SHARE_OF_CALLS);
    }

    Call next() {
        return switch (random.below(24)) {
            case 0, 1 -> new Call.Exists(path(), random.chance(0.5));
            case 2, 3 -> new Call.GetChildren(path(), random.chance(0.5));
            case 4, 5 -> new Call.GetData(path(), random.chance(0.5));
            case 6 -> new Call.Watch(random.chance(0.5) ? TOP : path(), random.chance(0.7));
            case 7, 8, 9 -> new Call.Multi(List.of(write(), random.chance(0.3) ? new Call.Check(path(), -1) : write()));
            case 10 -> new Call.SetAcl(path(), random.chance(0.5) ? AclEntry.OPEN : ownAcl());
            default -> write();
        };
    }

    /** Every client may replace it, and the tenant's size counts it once however many znodes have it. */
    private List<AclEntry> ownAcl() {
        return List.of(new AclEntry(AclEntry.ANYONE, AclEntry.ALL - AclEntry.WRITE), new AclEntry(user, AclEntry.ALL));
    }

    private Call.Step write() {
        return switch (random.below(16)) {
            case 0, 1 -> new Call.Delete(path(), -1);
            case 2, 3, 4 -> new Call.SetData(path(), values.get() + "-".repeat(random.below(200)), -1);
            case 5 -> new Call.RemoveRecursive(path(), random.below(8));
            case 6 -> new Call.CheckNotExists(path(), -1);
            case 7 -> new Call.Create(path(), values.get(), true, true);
            case 8, 9 -> new Call.CreateIfNotExists(new Call.Create(path(), values.get(), false, false));
            default -> new Call.Create(path(), values.get(), random.chance(0.1), false);
        };
    }

    private String path() {
        StringBuilder path = new StringBuilder(TOP);
        for (int depth = random.pick(List.of(0, 1, 1, 2, 2, 2, 2, 3, 3)); depth > 0; depth--) {
            path.append('/').append(random.below(2));
        }
        return path.toString();
    }
}
