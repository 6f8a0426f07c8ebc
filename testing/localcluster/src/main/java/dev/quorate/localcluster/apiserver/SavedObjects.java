package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Persists all objects in one file, which is rewritten soon after each change. A later server continues from it. */
final class SavedObjects implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long GATHER_MS = 100;
    /** The pause after a write, as a multiple of its duration, so that a large file is written less often. */
    private static final int RESTS = 20;

    private final Store store;
    private final Path file;
    private final Semaphore changed = new Semaphore(0);
    private final Thread thread;

    SavedObjects(Store store, Path file) {
        this.store = store;
        this.file = file;
        store.addListener(change -> changed.release());
        this.thread = Thread.ofVirtual().name("saved-objects").start(this::run);
    }

    /** Reads the saved objects, CRDs first. A missing file holds none. */
    static List<ObjectNode> read(Path file) throws IOException {
        var objects = new ArrayList<ObjectNode>();
        if (Files.exists(file)) {
            JSON.readTree(file.toFile()).forEach(object -> objects.add((ObjectNode) object));
            objects.sort(
                    Comparator.comparing(object -> !object.path("kind").asText().equals("CustomResourceDefinition")));
        }
        return objects;
    }

    @Override
    public void close() throws IOException {
        thread.interrupt();
        write();
    }

    private void run() {
        try {
            long writingMs = 0;
            while (true) {
                changed.acquire();
                // Changes come in groups; one write serves them all.
                Thread.sleep(Math.max(GATHER_MS, writingMs * RESTS));
                changed.drainPermits();
                long startedNs = System.nanoTime();
                write();
                writingMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private synchronized void write() throws IOException {
        var next = file.resolveSibling(file.getFileName() + ".next");
        JSON.writeValue(next.toFile(), store.all());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
