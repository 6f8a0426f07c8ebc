package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts reads and writes by client and by path for one {@code POST /v1/top} request, in bounded memory. The event loop
 * owns a sample until it is stopped, and any one thread may read it afterward.
 */
public final class RequestSample {
    static final int MAX_KEYS = 10_000;
    static final int MAX_PATH_CHARS = 256;
    private static final int MAX_IDENTITIES = 3;

    private final Map<Sender, Counts> clients = new HashMap<>();
    private final Map<String, Counts> paths = new HashMap<>();
    private final Counts total = new Counts();
    private boolean approximate;

    /** A session, and the address that it is connected from. */
    public record Sender(long sessionId, String address) {}

    /** Numbers of operations. Those of a client also have its login, because its session may end before the sample. */
    public static final class Counts {
        private long reads;
        private long writes;
        private long writtenBytes;
        private List<String> identities = List.of();
        private String tenant = "";

        public List<String> identities() {
            return identities;
        }

        public String tenant() {
            return tenant;
        }

        public long reads() {
            return reads;
        }

        public long writes() {
            return writes;
        }

        /** Returns the size of the data in the creates and writes. */
        public long writtenBytes() {
            return writtenBytes;
        }

        long sum() {
            return reads + writes;
        }

        void add(Counts other) {
            reads += other.reads;
            writes += other.writes;
            writtenBytes += other.writtenBytes;
        }

        private void add(@Nullable Command write) {
            if (write != null) {
                writes++;
                writtenBytes += dataBytes(write);
            } else {
                reads++;
            }
        }
    }

    void add(Sender sender, Request request) {
        switch (request) {
            case Request.ReadOp read -> count(sender, read.path(), null);
            case Request.GetAcl read -> count(sender, read.path(), null);
            case Request.GetAllChildrenNumber read -> count(sender, read.path(), null);
            case Request.AddWatch watch -> count(sender, watch.path(), null);
            case Request.Sync sync -> count(sender, sync.path(), null);
            case Request.MultiRead multi -> multi.ops().forEach(read -> count(sender, read.path(), null));
            case Request.Read other -> count(sender, null, null);
            case Request.Write write -> count(sender, path(write.command()), write.command());
            case Request.WriteMulti write -> write.multi().ops().forEach(op -> count(sender, path(op), op));
            default -> {} // pings, authentication and malformed requests
        }
    }

    void addLogin(Sender sender, Requester client) {
        Counts counts = clients.get(sender);
        if (counts != null) {
            counts.tenant = client.tenantName();
            if (counts.identities.isEmpty()) {
                List<String> all = client.userLabels();
                counts.identities = List.copyOf(all.subList(0, Math.min(all.size(), MAX_IDENTITIES)));
            }
        }
    }

    private static @Nullable String path(Command command) {
        return switch (command) {
            // The path of a sequential create is only a prefix, and names no znode.
            case Command.Create create
            when create.mode().isSequential() && create.path().startsWith("/") ->
                create.path().substring(0, Math.max(1, create.path().lastIndexOf('/')));
            case Command.Op op -> op.path();
            case Command.SetAcl setAcl -> setAcl.path();
            default -> null;
        };
    }

    private static int dataBytes(Command command) {
        Bytes data = switch (command) {
            case Command.Create create -> create.data();
            case Command.CreateIfNotExists maybe -> maybe.create().data();
            case Command.SetData set -> set.data();
            default -> null;
        };
        return data == null ? 0 : data.length();
    }

    /** @param write null for a read */
    private void count(Sender sender, @Nullable String path, @Nullable Command write) {
        total.add(write);
        counts(clients, sender).add(write);
        if (path != null) {
            counts(paths, shorten(path)).add(write);
        }
    }

    /** Cuts a text from a client after {@link #MAX_PATH_CHARS}. */
    public static String shorten(String path) {
        if (path.length() <= MAX_PATH_CHARS) {
            return path;
        }
        boolean splitsPair = Character.isHighSurrogate(path.charAt(MAX_PATH_CHARS - 1));
        return path.substring(0, splitsPair ? MAX_PATH_CHARS - 1 : MAX_PATH_CHARS) + "...";
    }

    /** A full table forgets its quieter half, so a scan of many paths cannot hide a busy one that starts later. */
    private <K> Counts counts(Map<K, Counts> table, K key) {
        if (table.size() == MAX_KEYS && !table.containsKey(key)) {
            long median =
                    table.values().stream().mapToLong(Counts::sum).sorted().toArray()[MAX_KEYS / 2];
            table.values().removeIf(counts -> counts.sum() < median);
            var remaining = table.values().iterator();
            while (table.size() > MAX_KEYS / 2) {
                if (remaining.next().sum() == median) {
                    remaining.remove();
                }
            }
            approximate = true;
        }
        return table.computeIfAbsent(key, unused -> new Counts());
    }

    /** Completes a stopped sample with the {@link SpreadLoad}. It is too slow for the event loop. */
    public void finish() {
        paths.putAll(SpreadLoad.addToParents(paths));
    }

    public Counts total() {
        return total;
    }

    /** Returns whether some clients or paths were forgotten. The total is always exact. */
    public boolean isApproximate() {
        return approximate;
    }

    public List<Map.Entry<Sender, Counts>> busiestClients(long limit) {
        return busiest(clients, limit);
    }

    public List<Map.Entry<String, Counts>> busiestPaths(long limit) {
        return busiest(paths, limit);
    }

    private static <K> List<Map.Entry<K, Counts>> busiest(Map<K, Counts> table, long limit) {
        return table.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingLong(Counts::sum).reversed()))
                .limit(limit)
                .toList();
    }
}
