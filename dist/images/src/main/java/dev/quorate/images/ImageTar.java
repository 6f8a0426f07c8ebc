package dev.quorate.images;

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.JibContainer;
import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a staged image as a tar file for {@code docker load} or {@code ctr images import}.
 *
 * @param base the image to build on
 * @param name the name and tag of the image
 * @param architecture the architecture of the runtime and of the base image
 * @param time the timestamp of the image and of every file in it
 * @param labels the OCI annotations
 */
record ImageTar(BaseImage base, String name, Architecture architecture, Instant time, Map<String, String> labels) {
    /** A non-root user that no base image defines. Kubernetes needs a numeric id to verify {@code runAsNonRoot}. */
    private static final String USER = "10001:10001";

    private static final String ROOT = "0:0";
    private static final Path LOCALE = Path.of("/usr/lib/locale/C.utf8");

    /** @return the digest of the image */
    String write(Staged staged, Product product, Path tar, Path cache) throws Exception {
        var owned = new ArrayList<Path>();
        for (var folder : ContainerFiles.OWNED) {
            if (Files.exists(staged.root().resolve(folder))) {
                owned.addAll(walkSorted(staged.root().resolve(folder)));
            }
        }
        var image = withProgram(staged, product)
                .addFileEntriesLayer(locale())
                // The default base has a folder that only its own user may enter.
                .setWorkingDirectory(AbsoluteUnixPath.get("/"))
                .addFileEntriesLayer(layer("data", staged.root(), owned, USER))
                .setEntrypoint(staged.entryPoint(product))
                .setProgramArguments(product.arguments())
                .setUser(USER);
        return write(image, tar, cache);
    }

    /**
     * Writes the drop-in image, which starts as root. Its variables, volumes and command are the official image's.
     *
     * @return the digest of the image
     */
    String writeDropIn(Staged server, DropInFiles files, Path tar, Path cache) throws Exception {
        var added = walkSorted(files.root());
        added.remove(files.root());
        var image = withProgram(server, Product.SERVER)
                .addFileEntriesLayer(layer(DropInFiles.ID, files.root(), added, ROOT))
                .setEntrypoint("/docker-entrypoint.sh")
                .setProgramArguments("zkServer.sh", "start-foreground")
                .setWorkingDirectory(AbsoluteUnixPath.get("/opt/zookeeper"))
                .setVolumes(AbsoluteUnixPath.get("/data"), AbsoluteUnixPath.get("/datalog"))
                .addExposedPort(Port.tcp(3888))
                .addEnvironmentVariable(
                        "PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/java/bin")
                .addEnvironmentVariable("ZOO_CONF_DIR", "/conf")
                .addEnvironmentVariable("ZOO_DATA_DIR", "/data")
                .addEnvironmentVariable("ZOO_DATA_LOG_DIR", "/datalog")
                .addEnvironmentVariable("ZOO_LOG_DIR", "/logs")
                .addEnvironmentVariable("ZOO_PORT", "2181")
                .addEnvironmentVariable("ZOO_USER", "zookeeper")
                .addEnvironmentVariable("ZOOCFGDIR", "/conf")
                .addEnvironmentVariable("JAVA_HOME", "/opt/java")
                .addEnvironmentVariable("ZK_HOME", "/opt/zookeeper")
                .setUser(ROOT);
        return write(image, tar, cache);
    }

    private JibContainerBuilder withProgram(Staged staged, Product product) throws Exception {
        // The archive changes with the jars. Without it, releases on the same JDK can share the runtime's layer.
        var runtime = walkSorted(staged.javaHome());
        var application = walkSorted(staged.root().resolve(Staged.QUORATE));
        if (runtime.remove(staged.archive())) {
            application.add(staged.archive());
        }
        var health = staged.root().resolve(ContainerFiles.HEALTH_COMMAND);
        if (Files.exists(health)) {
            application.add(health);
        }
        return base.open()
                .addFileEntriesLayer(layer("java", staged.root(), runtime, ROOT))
                .addFileEntriesLayer(layer("quorate", staged.root(), application, ROOT))
                .setEnvironment(Map.of("LANG", "C.UTF-8"))
                .setCreationTime(time)
                .setLabels(labels)
                .setExposedPorts(product.ports().stream().map(Port::tcp).collect(Collectors.toSet()))
                .setPlatforms(Set.of(new Platform(architecture.ociName(), "linux")));
    }

    private String write(JibContainerBuilder image, Path tar, Path cache) throws Exception {
        JibContainer built =
                image.containerize(Containerizer.to(TarImage.at(tar).named(name))
                        .setToolName("quorate")
                        .setApplicationLayersCache(cache)
                        .setBaseImageLayersCache(cache));
        base.requireArchitecture(tar, architecture);
        return built.getDigest().toString();
    }

    /** Without the locale that {@code LANG} names, the JVM decodes arguments as ASCII. The default base has none. */
    private FileEntriesLayer locale() throws IOException {
        if (!Files.isDirectory(LOCALE)) {
            System.err.println("WARNING: this machine lacks " + LOCALE + ", so the images take only ASCII arguments"
                    + " unless their base has it. Build with bin/release --docker.");
            return FileEntriesLayer.builder().build();
        }
        return layer("locale", LOCALE.getRoot(), walkSorted(LOCALE), ROOT);
    }

    private FileEntriesLayer layer(String layerName, Path root, List<Path> files, String owner) {
        var layer = FileEntriesLayer.builder().setName(layerName);
        for (var file : files) {
            var path = root.relativize(file).toString();
            boolean isOpen = DropInFiles.OPEN_FOLDERS.contains(path) || path.startsWith(DropInFiles.CONF);
            var permissions = layerName.equals(DropInFiles.ID) && isOpen
                    ? FilePermissions.fromOctalString(Files.isDirectory(file) ? "777" : "666")
                    : permissions(file);
            layer.addEntry(file, AbsoluteUnixPath.get("/" + path), permissions, time, owner);
        }
        return layer.build();
    }

    private static List<Path> walkSorted(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return new ArrayList<>(files.sorted().toList());
        }
    }

    private static FilePermissions permissions(Path file) {
        return FilePermissions.fromOctalString(Files.isDirectory(file) || Files.isExecutable(file) ? "755" : "644");
    }
}
