package dev.quorate.localcluster.kubelet;

import io.fabric8.kubernetes.api.model.Container;
import java.util.List;

/** Maps a container image to the command that runs it as a local JVM. */
@FunctionalInterface
public interface Images {
    /**
     * Returns the command up to the main class: the JVM, its flags and its class path.
     *
     * @throws Missing if the image is unknown
     */
    List<String> command(Container container) throws Missing;

    /** The image is unknown. The kubelet keeps retrying the pull. */
    final class Missing extends Exception {
        private static final long serialVersionUID = 1L;

        public Missing(String image) {
            super("failed to pull image \"" + image + "\": not found");
        }
    }
}
