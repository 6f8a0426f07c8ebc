package dev.quorate.e2e;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.github.dockerjava.api.DockerClient;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.builder.ImageFromDockerfile;

/**
 * Builds an image that runs Apache ZooKeeper or its clients. The tools image has Java and ZooKeeper's jars, so no
 * registry is needed. The container's first argument is a main class of these tests.
 */
final class ZooKeeperImage {
    /** An existing cluster must be able to pull the image under the name in this system property. */
    private static final String PROPERTY = "quorate.test.zooKeeperImage";

    static final String BUILT = "quorate/test-zookeeper:1";
    static final String NAME = System.getProperty(PROPERTY, BUILT);

    private static final String LIBRARIES = ".*/(e2e|sim|testkit)/target/.*"
            + "|.*/(sim|testkit|curator|assertj|awaitility|hamcrest|guava|failureaccess)-[^/]*\\.jar";
    private static boolean loaded;

    private ZooKeeperImage() {}

    static synchronized void load(KubernetesNodes nodes) throws IOException {
        if (loaded || System.getProperty(PROPERTY) != null) {
            return;
        }
        assumeFalse(nodes.spare().isEmpty(), "skipped: an existing cluster needs -D" + PROPERTY);
        DockerClient docker = DockerClientFactory.instance().client();
        try (InputStream tools = Files.newInputStream(Path.of("../dist/images/target", "tools.tar"))) {
            docker.loadImageCmd(tools).exec();
        }
        var image = new ImageFromDockerfile(NAME, false);
        var classPath = new ArrayList<>(List.of("/opt/quorate/lib/*"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.matches(LIBRARIES)) {
                String copy = "test/" + classPath.size() + "-" + Path.of(entry).getFileName();
                image.withFileFromPath(copy, Path.of(entry));
                classPath.add("/" + copy);
            }
        }
        image.withFileFromString("Dockerfile", """
                        FROM %s
                        COPY test /test
                        ENTRYPOINT ["/opt/java/bin/java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", "%s"]
                        """.formatted(
                                System.getProperty("quorate.test.toolsImage"), String.join(":", classPath)))
                .get();
        Path tar = Path.of("target", "test-zookeeper.tar");
        try (InputStream saved = docker.saveImageCmd(NAME).exec()) {
            Files.copy(saved, tar, StandardCopyOption.REPLACE_EXISTING);
        }
        docker.removeImageCmd(NAME).exec();
        nodes.load(tar);
        loaded = true;
    }
}
