package dev.quorate.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the images. Maven passes {@code --root=} (the source directory), {@code --output=} (the build directory of
 * this module), {@code --base=} (the base image), {@code --registry=}, {@code --version=} and
 * {@code --timestamp=} (for all files). With {@code --other-jmods=} and {@code --other-base=}, it also builds the images
 * for the other architecture. {@code --drop-in-base=} and {@code --other-drop-in-base=} are the bases of the drop-in
 * image. {@code --reproducible=true} leaves out the ahead-of-time caches.
 */
public final class Main {
    private final Map<String, String> options;

    private Main(Map<String, String> options) {
        this.options = options;
    }

    /** Writes the tar file and the digest of each image into the output folder. */
    public static void main(String[] args) throws Exception {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IllegalStateException("The images hold this JDK, so they need Linux: run bin/release --docker");
        }
        BaseImage.useProxy(System.getenv());
        ServerTraining.silenceClients();
        var options = new HashMap<String, String>();
        for (var arg : args) {
            int equals = arg.indexOf('=');
            if (!arg.startsWith("--") || equals < 0) {
                throw new IllegalArgumentException("Expected --name=value, but got: " + arg);
            }
            options.put(arg.substring(2, equals), arg.substring(equals + 1));
        }
        new Main(options).buildAll();
    }

    private void buildAll() throws Exception {
        var own = new Target(
                Architecture.ofThisMachine(),
                null,
                get("base"),
                options.getOrDefault("drop-in-base", ""),
                path("output"));
        for (var product : Product.ALL) {
            build(product, own);
        }
        var otherOutput = path("output").resolve("other-architecture");
        Staged.delete(otherOutput);
        if (!options.getOrDefault("other-jmods", "").isEmpty()) {
            var other = new Target(
                    own.architecture().other(),
                    path("other-jmods"),
                    get("other-base"),
                    options.getOrDefault("other-drop-in-base", ""),
                    otherOutput);
            for (var product : Product.ALL) {
                build(product, other);
            }
        }
    }

    /** @param jmods the JDK's modules, or null for this machine's architecture */
    private record Target(
            Architecture architecture, @Nullable Path jmods, String base, String dropInBase, Path output) {}

    private void build(Product product, Target target) throws Exception {
        var time = Instant.parse(get("timestamp"));
        var staged = new ImageFiles(
                        path("root"),
                        target.architecture(),
                        target.jmods(),
                        time,
                        Boolean.parseBoolean(options.get("reproducible")))
                .stage(product, jars(product), target.output().resolve(product.id()));
        Files.copy(built(product, "bom.json"), staged.root().resolve(Staged.QUORATE + "/sbom.json"));
        addLicenses(staged.root(), licenses(product));
        addLicenses(staged.root(), path("root").resolve("LICENSE"));
        addLicenses(staged.root(), path("root").resolve("NOTICE"));
        Files.writeString(
                staged.root().resolve(Staged.QUORATE + "/licenses/java.txt"), JavaRuntime.notice("/" + Staged.JAVA));
        if (product.equals(Product.SERVER)) {
            ContainerFiles.addTo(staged);
        }
        var cache = path("output").resolve("cache");
        write(
                product.id(),
                product.title(),
                target.base(),
                target,
                (image, tar) -> image.write(staged, product, tar, cache));
        if (product.equals(Product.SERVER)) {
            buildDropIn(staged, target, cache);
        }
    }

    private void buildDropIn(Staged server, Target target, Path cache) throws Exception {
        Files.deleteIfExists(target.output().resolve(DropInFiles.ID + ".tar"));
        if (target.dropInBase().isEmpty()) {
            System.err.println("WARNING: the drop-in image is left out, because BASE is set and DROP_IN_BASE is not.");
        } else {
            var files = stageDropIn(server, target.output().resolve(DropInFiles.ID));
            write(
                    DropInFiles.ID,
                    DropInFiles.TITLE,
                    target.dropInBase(),
                    target,
                    (image, tar) -> image.writeDropIn(server, files, tar, cache));
        }
    }

    private DropInFiles stageDropIn(Staged server, Path work) throws IOException {
        Staged.delete(work);
        var files = new DropInFiles(work.resolve("root"));
        files.addCommands(path("root"));
        var shellJars = Staged.sorted(path("root").resolve("dist/images/target/shell"));
        files.addJars(server, jars(Product.TOOLS), built(Product.TOOLS, "bom.json"), shellJars);
        addLicenses(files.root(), licenses(Product.TOOLS));
        addLicenses(files.root(), path("root").resolve("dist/images/src/main/drop-in/zkCli.txt"));
        return files;
    }

    private Path licenses(Product product) {
        return built(product, "licenses/" + product.module() + ".txt");
    }

    private static void addLicenses(Path imageRoot, Path list) throws IOException {
        var folder = Files.createDirectories(imageRoot.resolve(Staged.QUORATE + "/licenses"));
        Files.copy(list, folder.resolve(list.getFileName()));
    }

    private interface TarWriter {
        /** Returns the digest of the image. */
        String write(ImageTar image, Path tar) throws Exception;
    }

    private void write(String id, String title, String base, Target target, TarWriter writer) throws Exception {
        var name = get("registry") + "/" + id + ":" + get("version");
        var tar = target.output().resolve(id + ".tar");
        var time = Instant.parse(get("timestamp"));
        var from = new BaseImage(base);
        var digest = writer.write(new ImageTar(from, name, target.architecture(), time, labels(id, title, from)), tar);
        Files.writeString(target.output().resolve(id + ".digest"), digest + "\n", StandardCharsets.UTF_8);
        System.out.println(name + " " + digest + " in " + tar);
    }

    /** Returns the product's own jar, followed by its libraries. */
    private List<Path> jars(Product product) throws IOException {
        var jars = new ArrayList<>(Staged.sorted(built(product, "lib")));
        jars.addFirst(built(product, product.module() + "-" + get("version") + ".jar"));
        return jars;
    }

    private Path built(Product product, String name) {
        var file = path("root").resolve(product.module()).resolve("target").resolve(name);
        if (!Files.exists(file)) {
            throw new IllegalStateException(
                    "Missing " + file + ": run bin/maven -Pimages package, without --offline, which skips bom.json");
        }
        return file;
    }

    private Map<String, String> labels(String id, String title, BaseImage base) throws IOException {
        var labels = new TreeMap<String, String>();
        labels.put("org.opencontainers.image.title", "quorate-" + id);
        labels.put("org.opencontainers.image.description", title);
        labels.put("org.opencontainers.image.licenses", "Apache-2.0");
        labels.put("org.opencontainers.image.vendor", "quorate.dev");
        labels.put("org.opencontainers.image.version", get("version"));
        labels.put("org.opencontainers.image.created", get("timestamp"));
        labels.put("org.opencontainers.image.base.name", base.name());
        var revision = revision();
        if (!revision.isEmpty()) {
            labels.put("org.opencontainers.image.revision", revision);
        }
        return labels;
    }

    /** Returns the commit that Maven has recorded, or an empty string outside a Git checkout. */
    private String revision() throws IOException {
        var commit = new Properties();
        try (var file =
                Files.newBufferedReader(path("root").resolve("target/commit/dev/quorate/admin/commit.properties"))) {
            commit.load(file);
        }
        return commit.getProperty("commit", "");
    }

    private Path path(String key) {
        return Path.of(get(key)).toAbsolutePath();
    }

    private String get(String key) {
        var value = options.get(key);
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException("--" + key + "= is missing");
        }
        return value;
    }
}
