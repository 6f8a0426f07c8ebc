package dev.quorate.sim.check;

import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.zab.Entry;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a member never holds two trees. It follows every reference from the member through the server's own
 * objects and collections, as a garbage collector would, so it also finds a tree that is kept by mistake.
 */
public final class SingleTreeCheck {
    private static final String SERVER_PACKAGE = "dev.quorate.ensemble.";
    /** An empty tree has this many znodes. */
    private static final int SYSTEM_ZNODES = 4;

    private static final Field ZNODE_COUNT = znodeCountField();

    private static final ClassValue<List<Field>> REFERENCES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type;
                    each != null && each.getName().startsWith(SERVER_PACKAGE);
                    each = each.getSuperclass()) {
                for (Field field : each.getDeclaredFields()) {
                    if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        fields.add(field);
                    }
                }
            }
            return fields;
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Object> pending = new ArrayDeque<>();

    private SingleTreeCheck() {}

    private static Field znodeCountField() {
        try {
            Field count = Class.forName(SERVER_PACKAGE + "tree.ZnodeTable").getDeclaredField("count");
            count.setAccessible(true);
            return count;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The server's table of znodes has changed", e);
        }
    }

    public static void check(int id, Member member) {
        try {
            int trees = new SingleTreeCheck().countTrees(member);
            InvariantViolation.unless(trees <= 1, () -> "Member %d holds %d trees".formatted(id, trees));
        } catch (IllegalAccessException e) {
            throw new LinkageError("Cannot read the server's fields", e);
        }
    }

    private int countTrees(Member member) throws IllegalAccessException {
        int trees = 0;
        for (Object next = member; next != null; next = pending.poll()) {
            if (next.getClass() == ZNODE_COUNT.getDeclaringClass()) {
                trees += ZNODE_COUNT.getInt(next) > SYSTEM_ZNODES ? 1 : 0;
            } else if (next instanceof Collection<?> elements) {
                elements.forEach(this::reach);
            } else if (next instanceof Map<?, ?> map) {
                map.keySet().forEach(this::reach);
                map.values().forEach(this::reach);
            } else if (next instanceof Object[] elements) {
                Arrays.asList(elements).forEach(this::reach);
            }
            if (next.getClass() != ZNODE_COUNT.getDeclaringClass()) {
                for (Field field : REFERENCES.get(next.getClass())) {
                    reach(field.get(next));
                }
            }
        }
        return trees;
    }

    private void reach(@Nullable Object object) {
        if (object != null && !(object instanceof Entry) && seen.add(object)) {
            pending.add(object);
        }
    }
}
