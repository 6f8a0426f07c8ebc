package dev.quorate.bench;

import dev.quorate.bench.client.BlockingClient;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.LiveHeap;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures the heap per znode and the start-up time on a standalone member. */
final class SingleMember {
    private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int POLL_MS = 1;
    /** Several times the size of the znodes. */
    private static final String HEAP_OF_FILLED_MEMBER = "3g";

    private static final double NANOS_PER_MS = 1e6;

    private final ProcessSettings settings;
    private final Map<Product, Path> classArchives = new EnumMap<>(Product.class);

    SingleMember(ProcessSettings settings) {
        this.settings = settings;
    }

    /** Returns the live heap in bytes per znode of 100 bytes. The parents count as znodes too. */
    double heapPerZnode(Product product, int znodes) throws IOException, InterruptedException {
        try (Members members = Members.start(product, 1, settings.withHeap(HEAP_OF_FILLED_MEMBER))) {
            long pid = members.processes().getFirst().pid();
            long before = LiveHeap.bytes(pid);
            int added = Znodes.fill(members.clients().getFirst(), znodes, Znodes.data(Row.SMALL));
            return (double) (LiveHeap.bytes(pid) - before) / added;
        }
    }

    /**
     * Returns the time from starting a process with an empty directory to the first successful read. Both products
     * start from a class archive, as {@code bin/quorate-server} does.
     */
    double startToServingMs(Product product) throws IOException, InterruptedException {
        ProcessSettings archived = settings.withFlag("-XX:SharedArchiveFile=" + classArchive(product));
        long start = System.nanoTime();
        try (Members members = Members.launch(product, 1, archived)) {
            while (!isServing(members.processes().getFirst())) {
                if (System.nanoTime() - start > START_LIMIT_NANOS) {
                    throw new IOException("The member does not serve after 60 s.");
                }
                Thread.sleep(POLL_MS);
            }
            return (System.nanoTime() - start) / NANOS_PER_MS;
        }
    }

    /** Returns the product's class archive, which a first run writes at exit. It is deleted when this JVM exits. */
    private Path classArchive(Product product) throws IOException, InterruptedException {
        Path archive = classArchives.get(product);
        if (archive == null) {
            archive = settings.dataRoot().resolve(product.title() + ".jsa");
            try (Members members =
                    Members.start(product, 1, settings.withFlag("-XX:ArchiveClassesAtExit=" + archive))) {
                isServing(members.processes().getFirst());
            }
            archive.toFile().deleteOnExit();
            classArchives.put(product, archive);
        }
        return archive;
    }

    /** Checks {@code srvr} first, because ZooKeeper never answers a connect request that arrives too early. */
    private static boolean isServing(MemberProcess member) {
        if (member.mode().isEmpty()) {
            return false;
        }
        try (var client = BlockingClient.probe(member.client())) {
            client.getData("/");
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
