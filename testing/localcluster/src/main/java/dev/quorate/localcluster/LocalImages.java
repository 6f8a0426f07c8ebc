package dev.quorate.localcluster;

import dev.quorate.localcluster.kubelet.Images;
import dev.quorate.localcluster.process.ServerClasses;
import dev.quorate.testkit.Jvm;
import io.fabric8.kubernetes.api.model.Container;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maps every tag of {@code quorate/ensemble} to this build's server, and knows no other image. The JVM flags favor a
 * fast start and a small heap, because several members share one machine.
 */
final class LocalImages implements Images {
    private static final String REPOSITORY = "quorate/ensemble:";

    private final Map<String, String> jvmOptions = new ConcurrentHashMap<>();

    /** Returns the name of an image whose JVM gets one more option. */
    String withJvmOption(String tag, String option) {
        jvmOptions.put(REPOSITORY + tag, option);
        return REPOSITORY + tag;
    }

    @Override
    public List<String> command(Container container) throws Missing {
        if (!container.getImage().startsWith(REPOSITORY)) {
            throw new Missing(container.getImage());
        }
        var words = Jvm.command("-Xmx256m", "-XX:+ExitOnOutOfMemoryError");
        words.addAll(ServerClasses.flags());
        Optional.ofNullable(jvmOptions.get(container.getImage())).ifPresent(words::add);
        words.addAll(List.of("-cp", ServerClasses.path()));
        return List.copyOf(words);
    }
}
