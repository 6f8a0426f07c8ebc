package dev.quorate.operator.desired;

import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;

/** Builds the separate volume for a member's transaction log. */
final class LogVolumes {
    private static final String VOLUME = "txnlog";
    private static final String DIRECTORY = "/txnlog";

    private LogVolumes() {}

    static VolumeMount mount() {
        return new VolumeMountBuilder().withName(VOLUME).withMountPath(DIRECTORY).build();
    }
}
