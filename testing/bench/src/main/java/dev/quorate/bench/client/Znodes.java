package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Creates and names the znodes of the workloads: a thousand per data size, and a parent per creating connection. */
public final class Znodes {
    /** The number of znodes for each data size, and below each parent of {@link #fill}. */
    public static final int COUNT = 1_000;

    /** The parent whose children a flood of lists reads. */
    static final String LIST = "/list";

    static final int LIST_CHILDREN = 10_000;
    /** The size of its child list, in which each name has a length and eight digits. */
    static final int LIST_BYTES = LIST_CHILDREN * 12;

    private static final String ROOT = "/bench";
    private static final String FILL = "/fill";
    /** Gives all children of a parent names of the same length. */
    private static final int FIRST_CHILD = 10_000_000;

    private static final AtomicInteger PARENTS = new AtomicInteger();
    private static final Map<Integer, List<String>> PATHS_BY_SIZE = new ConcurrentHashMap<>();

    private Znodes() {}

    /** Creates the znodes for reads and writes, and waits until every member has them. */
    public static void prepare(List<InetSocketAddress> members, int... sizes) throws IOException {
        try (var client = BlockingClient.open(members.getFirst())) {
            client.createAll(List.of(ROOT, LIST), new byte[0]);
            for (int size : sizes) {
                client.createAll(List.of(ROOT + "/" + size), new byte[0]);
                client.createAll(paths(size), data(size));
            }
        }
        for (InetSocketAddress member : members) {
            try (var client = BlockingClient.open(member)) {
                client.sync();
            }
        }
    }

    /** Creates the children of {@link #LIST}, which {@link #deleteChildren} removes. */
    static void createList(InetSocketAddress member) throws IOException {
        try (var client = BlockingClient.open(member)) {
            client.writeInMultis(IntStream.rangeClosed(1, LIST_CHILDREN)
                    .mapToObj(i -> RequestBytes.create(child(LIST, i), new byte[0])));
        }
    }

    /** The znodes with data of this size. */
    static List<String> paths(int dataBytes) {
        return PATHS_BY_SIZE.computeIfAbsent(
                dataBytes,
                size -> IntStream.range(0, COUNT).mapToObj(i -> path(size, i)).toList());
    }

    /** Returns the path of one znode with data of this size. */
    public static String path(int dataBytes, int number) {
        return "%s/%d/k%04d".formatted(ROOT, dataBytes, number % COUNT);
    }

    /**
     * Creates {@code count} znodes, a thousand under each parent.
     *
     * @return the number of znodes created, including the parents
     */
    public static int fill(InetSocketAddress member, int count, byte[] data) throws IOException {
        int created = extend(member, 0, count, data);
        if (created != count) {
            throw new IOException("Only " + created + " of " + count + " znodes were created.");
        }
        return 1 + Math.ceilDiv(count, COUNT) + count;
    }

    /**
     * Adds to the znodes of {@link #fill}, as far as the member accepts them.
     *
     * @param from the number of existing znodes, a multiple of {@link #COUNT}
     * @return the number of znodes created, without the parents
     */
    public static int extend(InetSocketAddress member, int from, int count, byte[] data) throws IOException {
        try (var client = BlockingClient.open(member)) {
            if (from == 0) {
                client.createAll(List.of(FILL), data);
            }
            client.writeInMultis(IntStream.range(from / COUNT, Math.ceilDiv(from + count, COUNT))
                    .mapToObj(parent -> RequestBytes.create(fillParent(parent), data)));
            client.writeInMultis(
                    IntStream.range(from, from + count).mapToObj(i -> RequestBytes.create(filled(i), data)));
            int parents = client.countChildren(FILL);
            int created = 0;
            for (int parent = from / COUNT; parent < parents; parent++) {
                created += client.countChildren(fillParent(parent));
            }
            return created;
        }
    }

    /** Returns the path of the znode with this number, from 0, that {@link #fill} creates. */
    public static String filled(int number) {
        return fillParent(number / COUNT) + "/n" + (COUNT + number % COUNT);
    }

    private static String fillParent(int number) {
        return FILL + "/p" + (COUNT + number);
    }

    /** Returns the path that a connection's create with this number, from 1, has. */
    static String child(String parent, int number) {
        return parent + "/" + (FIRST_CHILD + number);
    }

    /** Deletes the children of a {@link #newParent}, so that each workload finds a tree of the same size. */
    static void deleteChildren(InetSocketAddress member, String parent, int count) throws IOException {
        try (var client = BlockingClient.open(member)) {
            client.writeInMultis(IntStream.rangeClosed(1, count).mapToObj(i -> RequestBytes.delete(child(parent, i))));
            if (client.countChildren(parent) != 0) {
                throw new IOException("Cannot delete the children of " + parent + ".");
            }
        }
    }

    /** A new parent for the creates of one connection. */
    static String newParent(InetSocketAddress member) throws IOException {
        String parent = ROOT + "/creates-" + PARENTS.incrementAndGet();
        try (var client = BlockingClient.open(member)) {
            client.createAll(List.of(parent), new byte[0]);
        }
        return parent;
    }

    /** Returns {@code size} lowercase letters. */
    public static byte[] data(int size) {
        var data = new byte[size];
        for (int i = 0; i < size; i++) {
            data[i] = (byte) ('a' + i % 26);
        }
        return data;
    }
}
