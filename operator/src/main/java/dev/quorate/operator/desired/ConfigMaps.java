package dev.quorate.operator.desired;

import dev.quorate.crds.EnsembleSpec;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.List;
import java.util.Map;

/**
 * Builds the ConfigMap with zoo.cfg. It is immutable and named after its content. A Pod keeps the ConfigMap with which
 * it was created, so a crash cannot expose a member to a bad setting.
 */
final class ConfigMaps {
    static final String KEY = "zoo.cfg";

    private ConfigMaps() {}

    static ConfigMap config(ResourceNames names, Owner owner, EnsembleSpec spec, List<Integer> seeds) {
        String text = ServerConfig.text(names, spec, seeds);
        return new ConfigMapBuilder()
                .withMetadata(Services.metadata(names, owner, names.config(InputHash.ofText(text))))
                .withImmutable(true)
                .withData(Map.of(KEY, text))
                .build();
    }
}
