package dev.quorate.localcluster;

import dev.quorate.localcluster.kubelet.Images;
import dev.quorate.localcluster.process.ServerClasses;
import io.fabric8.kubernetes.api.model.Container;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps every tag of {@code quorate/ensemble} to this build's server, and knows no other image. The JVM flags favor a
 * fast start and a small heap, because several members share one machine.
 */
final class LocalImages implements Images {
    private static final String REPOSITORY = "quorate/ensemble:";
    private static final List<String> FLAGS = List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    @Override
    public List<String> command(Container container) throws Missing {
        if (!container.getImage().startsWith(REPOSITORY)) {
            throw new Missing(container.getImage());
        }
        var words = new ArrayList<String>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(FLAGS);
        words.addAll(ServerClasses.flags());
        words.addAll(List.of("-cp", ServerClasses.path()));
        return List.copyOf(words);
    }
}
