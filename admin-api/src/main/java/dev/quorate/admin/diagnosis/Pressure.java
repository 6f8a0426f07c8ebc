package dev.quorate.admin.diagnosis;

import dev.quorate.admin.Limit;
import dev.quorate.admin.LimitStatus;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.ReplyText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How close a member is to one limit. The use is rounded to a few steps, so that the value rarely changes under load.
 *
 * @param limit the {@link Limit#id}
 * @param max 0 if it is not known
 * @param percent 0, {@link LimitStatus#NEAR_PERCENT}, {@link #VERY_NEAR} or {@link #FULL}
 * @param refusing see {@link LimitStatus#refusing}
 */
public record Pressure(String limit, @Nullable String tenant, long max, int percent, boolean refusing) {
    public static final int VERY_NEAR = 90;
    public static final int FULL = 100;

    /** A refused write is rolled back, so a size never quite reaches its limit. */
    private static final int FULL_SIZE_PERCENT = 99;

    /** The feature level from which members enforce the size of the tree. */
    private static final int TREE_LIMIT_LEVEL = 2;

    private static final int MAX_NAME_CHARS = 128;

    /** Returns the limits that a member is near or at.  */
    public static List<Pressure> of(MemberStatus status) {
        var pressures = new ArrayList<Pressure>();
        status.limits().stream().limit(LimitStatus.MAX_LISTED).map(Pressure::of).forEach(pressures::add);
        MemberStatus.TreeSize tree = status.treeSize();
        if (LimitStatus.isNear(tree.bytes(), tree.limitBytes())) {
            int percent = percent(tree.bytes(), tree.limitBytes(), true);
            pressures.add(new Pressure(
                    Limit.TREE_BYTES.id(),
                    null,
                    tree.limitBytes(),
                    status.level() < TREE_LIMIT_LEVEL ? Math.min(percent, VERY_NEAR) : percent,
                    false));
        }
        return List.copyOf(pressures);
    }

    private static Pressure of(LimitStatus limit) {
        boolean isSize = Limit.withId(limit.name())
                .filter(known -> known.unit().equals("bytes"))
                .isPresent();
        return new Pressure(
                ReplyText.shorten(limit.name(), MAX_NAME_CHARS),
                limit.tenant() == null ? null : ReplyText.shorten(limit.tenant(), MAX_NAME_CHARS),
                limit.max(),
                percent(limit.used(), limit.max(), isSize),
                limit.refusing());
    }

    private static int percent(long used, long max, boolean isSize) {
        if (!LimitStatus.isNear(used, max)) {
            return 0;
        }
        double exact = 100.0 * used / max;
        if (exact >= (isSize ? FULL_SIZE_PERCENT : FULL)) {
            return FULL;
        }
        return exact >= VERY_NEAR ? VERY_NEAR : LimitStatus.NEAR_PERCENT;
    }

    boolean isAtLimit() {
        return refusing || percent == FULL;
    }
}
