package dev.quorate.bench;

import dev.quorate.bench.server.Build;
import dev.quorate.bench.server.Image;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that select the servers to compare: Quorate, ZooKeeper, etcd or another Quorate build. */
public final class SideOptions {
    private static final List<String> PRODUCTS = List.of("ours", "zookeeper", "etcd");

    @Option(names = "--only", split = ",", paramLabel = "SIDE", description = "some of ours, zookeeper and etcd")
    private List<String> only = PRODUCTS;

    @Option(names = "--baseline", paramLabel = "DIR", description = "also measure the Quorate whose jars are in DIR")
    private @Nullable Path baseline;

    @Option(names = "--image", paramLabel = "FILE", description = "also measure this server image (a tar file) in Pods")
    private List<Path> images = List.of();

    @Option(names = "--without-cache", description = "also measure the image without its ahead-of-time cache in Pods")
    private boolean withoutCache;

    @Option(names = "--etcd", paramLabel = "FILE", description = "the etcd executable (default: from the PATH)")
    private @Nullable Path etcd;

    @Option(names = "--self-check", description = "ZooKeeper on both sides: ratios other than 1 are noise")
    private boolean selfCheck;

    SideOptions() {}

    /** @param usage creates the exception for an invalid option */
    void check(Function<String, RuntimeException> usage) throws IOException {
        for (String name : only) {
            if (!PRODUCTS.contains(name)) {
                throw usage.apply("--only takes 'ours', 'zookeeper' or 'etcd', not '" + name + "'.");
            }
        }
        if (etcd != null && !isProgram(etcd)) {
            throw usage.apply("--etcd needs an executable file, which " + etcd + " is not.");
        }
        if (baseline != null && jars(baseline).isEmpty()) {
            throw usage.apply("--baseline needs a directory with the server's jars, but " + baseline + " has none.");
        }
    }

    /**
     * Returns the sides that have a meaning for some of the rows. The first one is the side under test.
     *
     * @param usage creates the exception for an invalid option
     */
    List<Side> sides(List<Row> rows, Function<String, RuntimeException> usage)
            throws IOException, InterruptedException {
        if (selfCheck) {
            return List.of(zooKeeper("ZooKeeper (1)"), zooKeeper("ZooKeeper (2)"));
        }
        boolean inPods = rows.stream().anyMatch(row -> row.stage().inPod());
        var otherImages = new ArrayList<Side>();
        for (Path tar : images) {
            if (!inPods) {
                throw usage.apply("--image applies only to the rows in Pods, such as start and cold-writes.");
            }
            otherImages.add(unpack(tar, usage));
        }
        if (withoutCache && inPods) {
            otherImages.addFirst(
                    new Side("without cache", Product.QUORATE, null, Image.build(Build.quorateClassPath(), false)));
        }
        var sides = new ArrayList<Side>();
        if (only.contains("ours")) {
            sides.add(thisBuild("Quorate", inPods));
        }
        if (only.contains("zookeeper")) {
            sides.add(zooKeeper("ZooKeeper"));
            if (rows.stream().anyMatch(row -> row.stage() == Stage.OLD_PODS)) {
                sides.add(new Side("ZooKeeper, TLS", Product.ZOOKEEPER, Build.zooKeeperClassPath(), null, null, true));
            }
        }
        if (only.contains("etcd") && applies(rows, Product.ETCD)) {
            Optional.ofNullable(etcd)
                    .or(() -> onPath("etcd"))
                    .ifPresentOrElse(
                            program -> sides.add(new Side(
                                    "etcd",
                                    Product.ETCD,
                                    program.toAbsolutePath().toString())),
                            () -> System.err.println("Skipping etcd, because it is not on the PATH. See --etcd."));
        }
        if (baseline != null) {
            sides.add(new Side("baseline", Product.QUORATE, String.join(File.pathSeparator, jars(baseline))));
        }
        sides.addAll(otherImages);
        if (sides.stream().noneMatch(side -> rows.stream().anyMatch(row -> row.appliesTo(side)))) {
            throw usage.apply("None of the selected sides can run these rows.");
        }
        return sides;
    }

    static Side thisBuild(String title, boolean withImage) throws IOException {
        String classPath = Build.quorateClassPath();
        return new Side(title, Product.QUORATE, classPath, withImage ? Image.build(classPath, true) : null);
    }

    /** The column is named after the file and its directory, which is the version in a folder of releases. */
    private static Side unpack(Path tar, Function<String, RuntimeException> usage) throws InterruptedException {
        try {
            Path file = tar.toAbsolutePath();
            Image image = Image.unpack(file);
            int names = file.getNameCount();
            return new Side(file.subpath(Math.max(0, names - 2), names).toString(), Product.QUORATE, null, image);
        } catch (IOException e) {
            throw usage.apply(
                    "--image needs the tar file of a server image, which " + tar + " is not: " + e.getMessage());
        }
    }

    private static boolean applies(List<Row> rows, Product product) {
        return rows.stream().anyMatch(row -> row.appliesTo(product));
    }

    private static Side zooKeeper(String title) throws IOException {
        return new Side(title, Product.ZOOKEEPER, Build.zooKeeperClassPath());
    }

    public static List<String> jars(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory.toAbsolutePath())) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    static Optional<Path> onPath(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, program))
                .filter(SideOptions::isProgram)
                .findFirst();
    }

    private static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }
}
