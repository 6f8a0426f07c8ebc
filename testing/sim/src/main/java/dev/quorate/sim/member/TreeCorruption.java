package dev.quorate.sim.member;

import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.DataTree;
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

    static boolean isIn(Member member) {
        return isIn(((Replica) field(member, "replica")).tree());
    }

    static boolean isIn(DataTree tree) {
        return tree.origin(NO_MEMBER.id()) != null;
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The server's field " + name + " has changed", e);
        }
    }

    static void plant(Member member) {
        Object origins = field(field(field(field(member, "replica"), "tree"), "state"), "origins");
        try {
            Method admit = origins.getClass().getDeclaredMethod("admit", Origin.class, long.class);
            admit.setAccessible(true);
            admit.invoke(origins, NO_MEMBER, 1L);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The server's table of origins has changed", e);
        }
    }
}
