package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.PeerSettings;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the state of an object graph by 128 bits of the SHA-256 of its fields. Reflection finds the fields, so a new
 * field of the protocol is a part of the state without a change here.
 */
record Fingerprint(long high, long low) {
    /** A cache and a counter for monitoring. The protocol decides nothing by them. */
    private static final Set<String> IGNORED_FIELDS =
            Set.of("Peer.cachedView", "Peer.elections", "Peer.unplannedElections");

    /**
     * The number of a role. The protocol only compares two of them for equality, so each counts as its distance from the
     * first. States then merge that differ only in how many roles came before.
     */
    private static final String GENERATION_FIELD = "generation";

    private record Layout(int tag, List<Field> fields) {}

    // Each value begins with a tag. Those of classes follow these.
    private static final int NULL = 0;
    private static final int NUMBER = 1;
    private static final int TEXT = 2;
    private static final int SEQUENCE = 3;
    private static final int SEEN_BEFORE = 4;
    private static final AtomicInteger LAST_TAG = new AtomicInteger(SEEN_BEFORE);

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            if (!type.getName().startsWith("dev.quorate.")) {
                throw new UnsupportedOperationException("Fingerprint cannot read the state of a " + type.getName());
            }
            List<Field> fields = new ArrayList<>();
            for (Class<?> owner = type; owner != Object.class; owner = owner.getSuperclass()) {
                for (Field field : owner.getDeclaredFields()) {
                    if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                            && !IGNORED_FIELDS.contains(owner.getSimpleName() + "." + field.getName())) {
                        field.setAccessible(true);
                        fields.add(field);
                    }
                }
            }
            return new Layout(LAST_TAG.incrementAndGet(), List.copyOf(fields));
        }
    };

    static Fingerprint of(Object root) {
        return new Encoder().fingerprint(root);
    }

    /** Writes each value with its type and length, so that different graphs give different bytes. */
    private static final class Encoder {
        /** The protocol compares links by identity, so it matters which references lead to the same object. */
        private final IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>(64);

        private byte[] bytes = new byte[2048];
        private int size;
        private @Nullable Long firstGeneration;

        Fingerprint fingerprint(@Nullable Object root) {
            try {
                write(root);
                MessageDigest sha = MessageDigest.getInstance("SHA-256");
                sha.update(bytes, 0, size);
                ByteBuffer digest = ByteBuffer.wrap(sha.digest());
                return new Fingerprint(digest.getLong(), digest.getLong());
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }

        private void write(@Nullable Object value) {
            switch (value) {
                case null -> writeVarint(NULL);
                case Long number -> write(NUMBER, number);
                case Integer number -> write(NUMBER, number);
                case Boolean flag -> write(NUMBER, flag ? 1 : 0);
                case Enum<?> constant -> write(constant.name());
                case String text -> write(text.getBytes(StandardCharsets.UTF_8));
                case byte[] data -> {
                    write(TEXT, data.length);
                    for (byte each : data) {
                        writeByte(each);
                    }
                }
                case PeerSettings constant -> write(NUMBER, constant.id());
                case Object[] array -> writeAll(Arrays.asList(array));
                case HashSet<?> set -> writeUnordered(set);
                case HashMap<?, ?> map -> writeUnordered(map.entrySet());
                case Collection<?> collection -> writeAll(collection);
                case Map<?, ?> map -> writeAll(map.entrySet());
                case Map.Entry<?, ?> entry -> writeAll(Arrays.asList(entry.getKey(), entry.getValue()));
                default -> writeFields(value);
            }
        }

        private void writeAll(Collection<?> values) {
            write(SEQUENCE, values.size());
            for (Object value : values) {
                write(value);
            }
        }

        /** The order of a hash table can depend on addresses, which differ between two replays. */
        private void writeUnordered(Collection<?> values) {
            List<Fingerprint> elements = new ArrayList<>();
            for (Object value : values) {
                Encoder encoder = new Encoder();
                encoder.seen.putAll(seen);
                encoder.firstGeneration = firstGeneration;
                elements.add(encoder.fingerprint(value));
            }
            elements.sort(Comparator.comparingLong(Fingerprint::high));
            writeAll(elements);
        }

        private void writeFields(Object value) {
            Class<?> type = value.getClass();
            Integer earlier = type.isRecord() ? null : seen.putIfAbsent(value, seen.size());
            if (earlier != null) {
                write(SEEN_BEFORE, earlier);
                return;
            }
            Layout layout = LAYOUTS.get(type);
            writeVarint(layout.tag());
            try {
                for (Field field : layout.fields()) {
                    if (field.getType() != long.class) {
                        write(field.get(value));
                    } else if (field.getName().equals(GENERATION_FIELD)) {
                        firstGeneration = firstGeneration == null ? field.getLong(value) : firstGeneration;
                        writeVarint(firstGeneration - field.getLong(value));
                    } else {
                        writeVarint(field.getLong(value));
                    }
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }

        private void write(int tag, long number) {
            writeByte(tag);
            writeVarint(number);
        }

        private void writeVarint(long number) {
            long rest = number;
            for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
                writeByte((int) rest | 0x80);
            }
            writeByte((int) rest);
        }

        private void writeByte(int value) {
            if (size == bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * size);
            }
            bytes[size++] = (byte) value;
        }
    }
}
