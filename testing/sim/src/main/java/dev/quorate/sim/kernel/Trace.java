package dev.quorate.sim.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records a hash of all events of a run and keeps the most recent ones. Details are formatted lazily, because a run has
 * millions of events and prints few of them.
 */
public final class Trace {
    private static final int KEPT = 1024;
    private static final int PRINTED = 150;
    private static final int WIDTH = 220;

    private static final Pattern ROUTINE = Pattern.compile("Heartbeat|HeartbeatAck|Touch|  (log|request)$");
    private static final Pattern ZXID = Pattern.compile("([zZ]xid=)(\\d+)");
    private static final Pattern INCARNATION =
            Pattern.compile(" incarnation=-?\\d+,| identities=\\[Identity\\[[^]]*]]");

    private final long[] times = new long[KEPT];
    private final int[] members = new int[KEPT];
    private final String[] names = new String[KEPT];
    private final @Nullable Object[] details = new @Nullable Object[KEPT];
    private final @Nullable Consumer<String> listener;
    private long hash = 0x9E3779B97F4A7C15L;
    private long count;

    /** @param listener receives every event as it happens; may be null */
    public Trace(@Nullable Consumer<String> listener) {
        this.listener = listener;
    }

    /**
     * Records an event.
     *
     * @param member the member id, or 0 if the event has none
     * @param what a constant name
     * @param number a value that is hashed with the time, member and name
     * @param detail printed but not hashed
     */
    public void event(long timeNs, int member, String what, long number, @Nullable Object detail) {
        hash = mix(mix(mix(hash, timeNs), member + 31L * what.hashCode()), number);
        int at = (int) (count++ % KEPT);
        times[at] = timeNs;
        members[at] = member;
        names[at] = what;
        details[at] = detail;
        if (listener != null) {
            listener.accept(line(at));
        }
    }

    /** Equal for identical runs. */
    public long hash() {
        return hash;
    }

    public long count() {
        return count;
    }

    /** Returns the most recent events, oldest first, without routine ones such as heartbeats. */
    public List<String> last() {
        List<String> lines = new ArrayList<>();
        for (long i = Math.max(0, count - KEPT); i < count; i++) {
            String line = line((int) (i % KEPT));
            if (!ROUTINE.matcher(line).find()) {
                lines.add(line);
            }
        }
        return List.copyOf(lines.subList(Math.max(0, lines.size() - PRINTED), lines.size()));
    }

    private String line(int at) {
        Object detail = details[at];
        String line = "%12.6f  %s  %s%s"
                .formatted(
                        times[at] / 1e9,
                        members[at] == 0 ? "-" : "m" + members[at],
                        names[at],
                        detail == null ? "" : "  " + readable(detail.toString()));
        return line.length() <= WIDTH ? line : line.substring(0, WIDTH) + "...";
    }

    /** Prints zxids as epoch:counter, and removes incarnations and identities. */
    private static String readable(String detail) {
        String zxids = ZXID.matcher(detail).replaceAll(found -> {
            long zxid = Long.parseLong(found.group(2));
            return found.group(1) + (zxid >>> 32) + ":" + (zxid & 0xFFFF_FFFFL);
        });
        return INCARNATION.matcher(zxids).replaceAll("");
    }

    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) * 0xBF58476D1CE4E5B9L;
        return mixed ^ (mixed >>> 29);
    }
}
