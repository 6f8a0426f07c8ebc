package dev.quorate.sim.fault;

import dev.quorate.sim.kernel.SimRandom;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/**
 * The faults that are enabled in a run.
 *
 * @param meanMs for each enabled kind, the mean interval in virtual milliseconds; 0 if it is not periodic
 */
public record FaultOptions(Map<Fault, Long> meanMs) {

    /** Selects the faults. Each kind uses its own random stream, and the share of enabled kinds varies by seed. */
    public static FaultOptions draw(SimRandom random) {
        double share = random.between(2, 9) / 10.0;
        Map<Fault, Long> drawn = new EnumMap<>(Fault.class);
        for (Fault fault : Fault.values()) {
            SimRandom own = random.split();
            if (own.chance(share * weight(fault))) {
                drawn.put(fault, meanMs(fault, own));
            }
        }
        return new FaultOptions(Collections.unmodifiableMap(drawn));
    }

    /** Faults that take a member out for long are rarer, because they reduce the coverage of the others. */
    private static double weight(Fault fault) {
        return switch (fault) {
            case FORCE_ERROR,
                    READ_ERROR,
                    FULL_DISK,
                    FILLING_DISK,
                    FLIP,
                    MISDIRECTED_WRITE,
                    LOST_FILE,
                    SCATTERED_DAMAGE,
                    DAMAGED_LAST_WRITE,
                    LOST_END,
                    BAD_SECTOR,
                    SILENT_CLIENT -> 0.4;
            case WIPED_DISK, RUIN, EMPTIED_DISK -> 0.2;
            case DISK_ROLLBACK -> 0.3;
            case MIGRATION, TENANTS -> 5;
            case RECONFIG, UPGRADE -> 0.6;
            case TURNOVER, COUNTER_END, FORCED_RECOVERY -> 0.5;
            default -> 1;
        };
    }

    private static long meanMs(Fault fault, SimRandom random) {
        return switch (fault) {
            case FORCE_ERROR, READ_ERROR, FULL_DISK, EMPTIED_DISK, FILLING_DISK -> random.logUniform(5_000, 60_000);
            case BLACKOUT -> random.logUniform(5_000, 60_000);
            case CLIENT_MOVES -> random.logUniform(200, 10_000);
            case TURNOVER -> random.logUniform(1_000, 10_000);
            default -> fault.timing() != Fault.Timing.PERIODIC ? 0 : random.logUniform(1_000, 30_000);
        };
    }

    /** The mean interval of a fault in virtual milliseconds; 0 if it is disabled or not periodic. */
    public long intervalMs(Fault fault) {
        return meanMs.getOrDefault(fault, 0L);
    }

    public boolean has(Fault fault) {
        return meanMs.containsKey(fault);
    }

    /** Whether members can join or leave. */
    public boolean changesMembers() {
        return has(Fault.RECONFIG) || has(Fault.TURNOVER);
    }

    public FaultOptions without(Set<Fault> off) {
        Map<Fault, Long> left = new EnumMap<>(Fault.class);
        left.putAll(meanMs);
        left.keySet().removeAll(off);
        return new FaultOptions(Collections.unmodifiableMap(left));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("faults:");
        meanMs.forEach((fault, mean) ->
                text.append(' ').append(fault.flag()).append(mean == 0 ? "" : " every " + mean + " ms,"));
        return text.toString();
    }
}
