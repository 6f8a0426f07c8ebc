package dev.quorate.dist;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Collects the images, the charts, the operator's manifests, JSON schemas, the tarballs, SBOMs and checksums in one folder. */
public final class Release {
    private static final List<String> IMAGES = List.of("ensemble", "drop-in", "operator", "tools");

    private final Path root;
    private final Path folder;
    private final String version;

    private Release(Path root, String version) {
        this.root = root;
        this.folder = root.resolve("dist/target/release");
        this.version = version;
    }

    /** Takes the root of the checkout, the registry and the version. */
    public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        var release = new Release(Path.of(args[0]), args[2]);
        delete(release.folder);
        release.addImages();
        release.addCharts(args[1]);
        JsonSchemas.write(release.root.resolve("charts/quorate-operator/files"), release.folder.resolve("schemas"));
        release.addTarballs();
        release.addChecksums();
    }

    private void addImages() throws IOException {
        Path images = Files.createDirectories(folder.resolve("images"));
        Path sboms = Files.createDirectories(folder.resolve("sbom"));
        boolean isArm = System.getProperty("os.arch").equals("aarch64");
        for (var image : IMAGES) {
            String name = image + "-" + version;
            Path own = root.resolve("dist/images/target/" + image + ".tar");
            if (image.equals("drop-in") && !Files.exists(own)) {
                continue; // the build had no base for it
            }
            Files.copy(own, images.resolve(name + (isArm ? "-arm64.tar" : "-amd64.tar")));
            Path other = root.resolve("dist/images/target/other-architecture/" + image + ".tar");
            if (Files.exists(other)) {
                Files.copy(other, images.resolve(name + (isArm ? "-amd64.tar" : "-arm64.tar")));
            }
            Files.copy(
                    root.resolve("dist/images/target/" + image + "/root/opt/quorate/sbom.json"),
                    sboms.resolve(name + ".cdx.json"));
        }
    }

    private void addCharts(String registry) throws IOException {
        ChartRelease operator = addChart("quorate-operator", registry);
        Files.writeString(folder.resolve("operator.yaml"), operator.operatorYaml());
        Files.writeString(folder.resolve("install.yaml"), operator.installYaml());
        addChart("quorate-ensemble", registry);
    }

    private ChartRelease addChart(String name, String registry) throws IOException {
        Path copy = root.resolve("dist/target").resolve(name);
        delete(copy);
        var chart = ChartRelease.forRegistry(root.resolve("charts").resolve(name), copy, registry);
        Files.copy(root.resolve("LICENSE"), copy.resolve("LICENSE"));
        chart.packageInto(folder);
        return chart;
    }

    private void addTarballs() throws IOException {
        String name = "quorate-" + version + ".tar.gz";
        Files.copy(root.resolve("dist/target").resolve(name), folder.resolve(name));
        for (String architecture : List.of("amd64", "arm64")) {
            String withRuntime = "quorate-" + version + "-linux-" + architecture + ".tar.gz";
            Path built = root.resolve("dist/target/runtime").resolve(withRuntime);
            if (Files.exists(built)) {
                Files.copy(built, folder.resolve(withRuntime));
            }
        }
    }

    /** Uses the format that {@code sha256sum --check} reads. */
    private void addChecksums() throws IOException, NoSuchAlgorithmException {
        var sums = new StringBuilder();
        for (Path file : walk(folder, Comparator.naturalOrder())) {
            if (Files.isRegularFile(file)) {
                var digest = MessageDigest.getInstance("SHA-256");
                Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
                sums.append(HexFormat.of().formatHex(digest.digest()) + "  " + folder.relativize(file) + "\n");
            }
        }
        Files.writeString(folder.resolve("SHA256SUMS"), sums);
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            for (Path file : walk(tree, Comparator.reverseOrder())) {
                Files.delete(file);
            }
        }
    }

    private static List<Path> walk(Path tree, Comparator<Path> order) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.sorted(order).toList();
        }
    }
}
