package dev.quorate.crds;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The custom resource for an ensemble of ZooKeeper-compatible servers. */
@Group(Ensemble.GROUP)
@Version(Ensemble.VERSION)
@Plural("ensembles")
@ShortNames("ens")
@Categories("all")
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.conditions[?(@.type==\"Ready\")].status")
@AdditionalPrinterColumn(name = "Replicas", jsonPath = ".spec.replicas", type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "Leader", jsonPath = ".status.leader")
@AdditionalPrinterColumn(name = "Version", jsonPath = ".status.version")
@AdditionalPrinterColumn(name = "Members", jsonPath = ".status.readyOfDesired")
@AdditionalPrinterColumn(name = "Available", jsonPath = ".status.conditions[?(@.type==\"Available\")].status")
@AdditionalPrinterColumn(name = "Reason", jsonPath = ".status.conditions[?(@.type==\"Ready\")].reason")
@AdditionalPrinterColumn(
        name = "Age",
        jsonPath = ".metadata.creationTimestamp",
        type = AdditionalPrinterColumn.Type.DATE)
@AdditionalPrinterColumn(name = "Image", jsonPath = ".status.image", priority = 1)
@ValidationRule(
        value = "self.metadata.name.size() <= 40",
        message = "metadata.name must have at most 40 characters, because Pods and Services are "
                + "named after it: choose a shorter name")
@ValidationRule(
        value = "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        message = "metadata.name must start with a letter and contain only lowercase letters, "
                + "digits and '-', because Services are named after it: choose a name without '.' "
                + "and without a leading digit")
@SuppressWarnings("serial") // CustomResource is Serializable, but Java serialization is never used
public final class Ensemble extends QuorateResource<EnsembleSpec, EnsembleStatus> implements Namespaced {
    /** The API group. */
    public static final String GROUP = "quorate.dev";

    /** The API version. */
    public static final String VERSION = "v1alpha1";

    /** The kind. */
    public static final String KIND = "Ensemble";

    /** Returns the CustomResourceDefinition as YAML, ready for {@code kubectl apply -f -}. */
    public static String definitionYaml() {
        return definition("ensembles.quorate.dev.yaml");
    }
}
