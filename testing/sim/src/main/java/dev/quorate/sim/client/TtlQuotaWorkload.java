package dev.quorate.sim.client;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.QuotaModel;
import dev.quorate.sim.kernel.SimRandom;
import java.util.List;
import java.util.function.Supplier;

/**
 * Generates random client calls on TTL znodes below {@code /t} and their children, and calls that set, delete and read
 * the quotas of the top-level znodes.
 */
final class TtlQuotaWorkload {
    private static final double SHARE_OF_CALLS = 0.2;
    private static final int TTL_KEYS = 6;
    private static final List<String> QUOTA_ROOTS = List.of("/r", "/e", "/t");

    private final SimRandom random;
    private final Supplier<String> values;
    private boolean rootAsked;

    /** @param values supplies unique data */
    TtlQuotaWorkload(SimRandom random, Supplier<String> values) {
        this.random = random;
        this.values = values;
    }

    /** Draws whether the client's next call comes from this workload. */
    boolean isNext() {
        return random.chance(SHARE_OF_CALLS);
    }

    Call next() {
        if (!rootAsked || random.chance(0.01)) {
            rootAsked = true;
            return new Call.Create("/t", "", false, false);
        }
        return random.chance(0.5) ? ttlCall() : quotaCall();
    }

    private Call ttlCall() {
        return switch (random.below(6)) {
            case 0 -> new Call.Exists(ttlKey(), random.chance(0.5));
            case 1 -> new Call.GetChildren("/t", random.chance(0.5));
            case 2 -> new Call.Multi(List.of(ttlWrite(), ttlWrite()));
            default -> ttlWrite();
        };
    }

    private Call.Step ttlWrite() {
        return switch (random.below(8)) {
            case 0 -> new Call.SetData(ttlKey(), values.get(), -1);
            case 1 -> new Call.Create(ttlKey() + "/child", values.get(), random.chance(0.5), false);
            case 2, 3 -> new Call.Delete(ttlKey() + "/child", -1);
            case 4 -> new Call.Create("/t/s-", values.get(), false, true, true);
            default -> new Call.Create(ttlKey(), values.get(), false, false, true);
        };
    }

    private Call quotaCall() {
        String quota = QuotaModel.ROOT + random.pick(QUOTA_ROOTS);
        String limits = quota + QuotaModel.LIMITS;
        String stats = quota + QuotaModel.STATS;
        return switch (random.below(10)) {
            case 0, 1 ->
                new Call.Multi(List.of(
                        new Call.Create(quota, "", false, false),
                        new Call.Create(limits, limits(), false, false),
                        new Call.Create(stats, "", false, false)));
            case 2 ->
                new Call.Multi(
                        List.of(new Call.Delete(stats, -1), new Call.Delete(limits, -1), new Call.Delete(quota, -1)));
            case 3 -> new Call.SetData(limits, limits(), -1);
            default -> new Call.GetData(stats, false);
        };
    }

    private String limits() {
        return "count=%d,bytes=%d=;byteHardLimit=%d;countHardLimit=%d"
                .formatted(limit(12), limit(80), limit(80), limit(12));
    }

    private int limit(int bound) {
        return random.chance(0.4) ? -1 : random.below(bound);
    }

    private String ttlKey() {
        return "/t/" + random.below(TTL_KEYS);
    }
}
