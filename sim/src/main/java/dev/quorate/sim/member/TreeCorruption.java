package dev.quorate.sim.member;

import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.tree.model.Origin;
import java.lang.reflect.Field;
import java.lang.reflect.Method;

/**
 * Changes a member's tree outside any transaction. It uses reflection, so that the server needs no switch for it. The
 * change is a row in the table of origins: snapshots store it and the digest covers it, but clients cannot see it, so
 * their history can still be checked.
 */
final class TreeCorruption {
    private static final Origin NO_MEMBER = new Origin(9_999, 1, 1);

    private TreeCorruption() {}

    static void plant(Member member) {
        try {
            Object origins = member;
            for (String name : new String[] {"replica", "tree", "state", "origins"}) {
                Field field = origins.getClass().getDeclaredField(name);
                field.setAccessible(true);
                origins = field.get(origins);
            }
            Method admit = origins.getClass().getDeclaredMethod("admit", Origin.class, long.class);
            admit.setAccessible(true);
            admit.invoke(origins, NO_MEMBER, 1L);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The server's table of origins has changed", e);
        }
    }
}
