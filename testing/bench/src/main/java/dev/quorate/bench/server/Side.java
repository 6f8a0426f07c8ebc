package dev.quorate.bench.server;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One of the servers that the benchmark compares: a build of a product, and a column of the results table.
 *
 * @param title the heading of the column
 * @param code the class path of a Java server, or the executable of another product; null if there is only an image
 * @param image what Quorate runs in a {@link Pod}, or null
 * @param compilerOptions a JVM argument file that replaces those in {@code bin/lib} outside Pods, or null
 * @param peerTls whether ZooKeeper's servers use TLS between each other in Pods, as Quorate's members do
 */
public record Side(
        String title,
        Product product,
        @Nullable String code,
        @Nullable Image image,
        @Nullable Path compilerOptions,
        boolean peerTls) {
    public Side(String title, Product product, @Nullable String code, @Nullable Image image) {
        this(title, product, code, image, null, false);
    }

    public Side(String title, Product product, String code) {
        this(title, product, code, null);
    }

    /** Whether the side can run with or without the limits of a Pod. */
    public boolean runs(boolean inPod) {
        return inPod ? image != null || product != Product.QUORATE : code != null;
    }
}
