package dev.quorate.crds;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The custom resource for one application's subtree of an {@link Ensemble}. It lives in the application's namespace. */
@Group(Ensemble.GROUP)
@Version(Ensemble.VERSION)
@Plural("ensembletenants")
@ShortNames("enst")
@AdditionalPrinterColumn(name = "Ensemble", jsonPath = ".spec.ensemble")
@AdditionalPrinterColumn(name = "Ready", jsonPath = ".status.conditions[?(@.type==\"Ready\")].status")
@AdditionalPrinterColumn(name = "Reason", jsonPath = ".status.conditions[?(@.type==\"Ready\")].reason")
@AdditionalPrinterColumn(
        name = "Znodes",
        jsonPath = ".status.usage.znodes",
        type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
        name = "Max-Znodes",
        jsonPath = ".status.limits.znodes",
        type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "Bytes", jsonPath = ".status.usage.bytes", type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
        name = "Max-Bytes",
        jsonPath = ".status.limits.bytes",
        type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
        name = "Age",
        jsonPath = ".metadata.creationTimestamp",
        type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
        value = "self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')",
        message = "metadata.name must have at most 63 characters and no '.', because it is part of the user name")
@SuppressWarnings("serial") // CustomResource is Serializable, but Java serialization is never used
public final class EnsembleTenant extends QuorateResource<EnsembleTenantSpec, EnsembleTenantStatus>
        implements Namespaced {
    /** Returns the CustomResourceDefinition as YAML, ready for {@code kubectl apply -f -}. */
    public static String definitionYaml() {
        return definition("ensembletenants.quorate.dev.yaml");
    }
}
