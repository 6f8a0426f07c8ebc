package dev.quorate.operator.desired.config;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.meta.ResourceNames;
import java.util.List;

/**
 * An optional part of the spec that changes the members' Pods or their zoo.cfg.
 *
 * <p>To add one, list it in {@link PodFeatures} and add its spec field to {@link PodInputs}. The field is then part of
 * the input hash whenever it is set, and a change restarts the members if it changes what the feature adds. All methods
 * must do nothing for a spec that does not use the feature, and read only fields of {@link PodInputs}.
 */
public interface PodFeature {
    void addTo(PodParts parts, ResourceNames names, EnsembleSpec spec);

    /** Returns the validation errors that the CRD's schema cannot detect. Each says how to fix it. */
    default List<String> problems(EnsembleSpec spec) {
        return List.of();
    }
}
