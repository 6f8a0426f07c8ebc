package dev.quorate.images;

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.JibContainer;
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
 * @param base the base image: a name in a registry, {@code docker://NAME} of a local engine, or {@code tar://FILE}
 * @param name the name and tag of the image
 * @param architecture the architecture of the runtime and of the base image
 * @param time the timestamp of the image and of every file in it
 * @param labels the OCI annotations
 */
record ImageTar(String base, String name, Architecture architecture, Instant time, Map<String, String> labels) {
    /** A non-root user that no base image defines. Kubernetes needs a numeric id to verify {@code runAsNonRoot}. */
    private static final String USER = "10001:10001";

    private static final String ROOT = "0:0";

    /** @return the digest of the image */
    String write(Staged staged, Product product, Path tar, Path cache) throws Exception {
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
        var owned = new ArrayList<Path>();
        for (var folder : ContainerFiles.OWNED) {
            if (Files.exists(staged.root().resolve(folder))) {
                owned.addAll(walkSorted(staged.root().resolve(folder)));
            }
        }
        var image = Jib.from(base)
                .addFileEntriesLayer(layer("java", staged, runtime, ROOT))
                .addFileEntriesLayer(layer("quorate", staged, application, ROOT))
                .addFileEntriesLayer(layer("data", staged, owned, USER))
                .setEntrypoint(staged.entryPoint(product))
                .setProgramArguments(product.arguments())
                .setEnvironment(Map.of("LANG", "C.UTF-8"))
                .setUser(USER)
                .setCreationTime(time)
                .setLabels(labels)
                .setExposedPorts(product.ports().stream().map(Port::tcp).collect(Collectors.toSet()))
                .setPlatforms(Set.of(new Platform(architecture.ociName(), "linux")));
        JibContainer built =
                image.containerize(Containerizer.to(TarImage.at(tar).named(name))
                        .setToolName("quorate")
                        .setApplicationLayersCache(cache)
                        .setBaseImageLayersCache(cache));
        return built.getDigest().toString();
    }

    private FileEntriesLayer layer(String layerName, Staged staged, List<Path> files, String owner) {
        var layer = FileEntriesLayer.builder().setName(layerName);
        for (var file : files) {
            layer.addEntry(
                    file, AbsoluteUnixPath.get("/" + staged.root().relativize(file)), permissions(file), time, owner);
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
