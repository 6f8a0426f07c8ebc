package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.SourceServer;
import java.util.Map;

/** The Pod of a ZooKeeper server. Its name and ordinal are derived from the server's host name. */
record ZooKeeperPod(SourceServer server) {
    static final String NAME_LABEL = "statefulset.kubernetes.io/pod-name";

    String name() {
        return server.host().substring(0, server.host().indexOf('.'));
    }

    String ordinal() {
        return name().substring(name().lastIndexOf('-') + 1);
    }

    /** Selects this Pod alone. */
    Map<String, String> selector() {
        return Map.of(NAME_LABEL, name());
    }
}
