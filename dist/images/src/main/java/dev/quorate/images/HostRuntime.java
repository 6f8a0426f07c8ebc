package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the folder {@code runtime} to an unpacked tarball: a Java runtime, and the start caches that fit it. The runtime
 * has no built-in flags, because the scripts in {@code bin} pass the same ones to any JVM.
 *
 * @param root the folder that holds {@code bin} and {@code lib}
 * @param work a directory for the logs of the build
 */
public record HostRuntime(Path root, Path work) {
    static final String FOLDER = "runtime";

    /**
     * A copy that fits the tool's caches. It precedes the original, which keeps its published checksum. A JVM finds the
     * jars of a moved cache only if their paths begin alike.
     */
    private static final String PICOCLI = "lib/cached/picocli.jar";

    /** Beyond the images' modules: jcmd, finding a KDC through DNS, PKCS#11 key stores, and the charsets of all locales. */
    private static final List<String> HOST_MODULES =
            List.of("jdk.jcmd", "jdk.naming.dns", "jdk.crypto.cryptoki", "jdk.charsets");

    /** The flags of the scripts that a cache depends on. {@code RuntimeTarballTest} fails if a cache does not fit. */
    private static final List<String> SCRIPT_FLAGS = List.of(
            "-XX:+UseCompactObjectHeaders",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "@bin/lib/compiler.options");

    /** Adds what a member needs on this machine. The benchmark runs the server from that. */
    public void addForServer() throws Exception {
        link(Architecture.ofThisMachine(), null);
        trainServer();
    }

    /** @param jmods the JDK's modules for the architecture, or null if it is this machine's */
    void link(Architecture architecture, @Nullable Path jmods) throws IOException, InterruptedException {
        var modules = Stream.of(Product.SERVER.modules(), Product.TOOLS.modules(), HOST_MODULES)
                .flatMap(List::stream)
                .distinct()
                .toList();
        JavaRuntime.link(root.resolve(FOLDER), modules, List.of(), architecture, jmods);
        // For a start without a cache. Only the runtime's own JVM can write the archive.
        if (jmods == null) {
            ClassArchive.writeForJdk(root.resolve(FOLDER), Files.createDirectories(work));
        }
    }

    void trainServer() throws Exception {
        listJars(Product.SERVER);
        ServerTraining.writeCache(server(), cache("member.aot"), work.resolve("member"));
    }

    /** The plugin has a cache of its own, because a JVM loads all classes of its cache at its start. */
    void trainTool() throws Exception {
        for (Path jar : jars(Product.TOOLS)) {
            if (String.valueOf(jar.getFileName()).startsWith("picocli-")) {
                OldClasses.convert(jar, root.resolve(PICOCLI));
            }
        }
        listJars(Product.TOOLS);
        var training = new ToolTraining(
                server(), program(Product.TOOLS, ToolTraining.MAIN_CLASS).with("-XX:+UseSerialGC"));
        training.writeToolCache(cache("tool.aot"), work.resolve("tool"));
        training.writePluginCache(cache("plugin.aot"), work.resolve("plugin"));
    }

    private Program server() throws IOException {
        return program(Product.SERVER, ServerTraining.MAIN_CLASS).with("-XX:+UseG1GC");
    }

    private Program program(Product product, String mainClass) throws IOException {
        Stream<Path> first = product.equals(Product.TOOLS) ? Stream.of(root.resolve(PICOCLI)) : Stream.empty();
        String classPath = Stream.concat(first, jars(product).stream())
                .map(jar -> root.relativize(jar).toString())
                .collect(Collectors.joining(":"));
        return new Program(root.resolve(FOLDER).resolve("bin/java"), root, SCRIPT_FLAGS, classPath, mainClass);
    }

    /** Returns the jars in the order of {@code bin/lib/class-path}. */
    private List<Path> jars(Product product) throws IOException {
        return Staged.sorted(root.resolve("lib").resolve(product.module()));
    }

    /** Records what the JVM checks before it uses a cache, in the format that {@code bin/lib/start-cache} compares. */
    private void listJars(Product product) throws IOException {
        var lines = new ArrayList<String>();
        for (Path jar : jars(product)) {
            long seconds = Files.getLastModifiedTime(jar).to(TimeUnit.SECONDS);
            lines.add(Files.size(jar) + " " + seconds + " " + jar.getFileName());
        }
        Files.write(cache(product.module() + ".jars"), lines);
    }

    private Path cache(String name) throws IOException {
        return Files.createDirectories(root.resolve(FOLDER).resolve("cache")).resolve(name);
    }
}
