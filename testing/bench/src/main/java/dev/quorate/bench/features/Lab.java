package dev.quorate.bench.features;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.server.Build;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Callable;

/** Owns the servers, processes and files that the rows of the feature suite share. Each starts on its first use. */
final class Lab implements AutoCloseable {
    private final Checkout checkout;
    private final Path folder;
    private final boolean quick;
    private final SequencedMap<String, Object> shared = new LinkedHashMap<>();
    private String scope = "";
    private int files;

    /** @param folder is deleted with its contents */
    Lab(Checkout checkout, Path folder, boolean quick) {
        this.checkout = checkout;
        this.folder = folder;
        this.quick = quick;
    }

    Checkout checkout() {
        return checkout;
    }

    /** Whether the run only checks that the rows work. */
    boolean isQuick() {
        return quick;
    }

    /** Discards everything, unless the scope stays the same. */
    void enter(String next) throws IOException {
        if (!next.equals(scope)) {
            close();
            scope = next;
        }
    }

    /** Returns the object with this name. It lives until the scope ends, and is closed then if it can be. */
    <T> T shared(String name, Class<T> type, Callable<T> create) throws Exception {
        if (!shared.containsKey(name)) {
            shared.put(name, create.call());
        }
        return type.cast(requireNonNull(shared.get(name)));
    }

    /** Returns a path that does not exist yet. */
    Path newPath(String name) throws IOException {
        return Files.createDirectories(folder).resolve(++files + "-" + name);
    }

    Path newFolder(String name) throws IOException {
        return Files.createDirectory(newPath(name));
    }

    ProcessSettings settings() {
        return ProcessSettings.of(folder, "1g", quick ? List.of() : List.of("-XX:+AlwaysPreTouch"));
    }

    Members start(Product product, int count, ProcessSettings settings) throws IOException, InterruptedException {
        Side side = product == Product.QUORATE
                ? checkout.server(newFolder("flags"))
                : new Side("ZooKeeper", product, Build.zooKeeperClassPath());
        return Members.start(side, count, settings);
    }

    /** Returns a shared standalone server, which has been warmed up with reads and writes. */
    Server server(Product product, String name, ProcessSettings settings) throws Exception {
        return shared(product + " " + name, Server.class, () -> {
            var server = new Server(start(product, 1, settings));
            try {
                server.warmUp(quick ? Duration.ZERO : Duration.ofSeconds(3));
                return server;
            } catch (IOException e) {
                server.close();
                throw e;
            }
        });
    }

    Server quorate() throws Exception {
        return server(Product.QUORATE, "PLAIN", settings());
    }

    @Override
    public void close() throws IOException {
        while (!shared.isEmpty()) {
            if (shared.pollLastEntry().getValue() instanceof AutoCloseable open) {
                try {
                    open.close();
                } catch (Exception e) {
                    System.err.println("Cannot close " + open + ": " + e);
                }
            }
        }
        if (Files.exists(folder)) {
            Folders.delete(folder);
        }
    }
}
