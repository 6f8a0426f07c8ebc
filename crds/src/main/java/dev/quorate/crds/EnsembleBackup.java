package dev.quorate.crds;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The custom resource for one backup of an {@link Ensemble}. Deleting it leaves the backup's file. */
@Group(Ensemble.GROUP)
@Version(Ensemble.VERSION)
@Plural("ensemblebackups")
@ShortNames("ensb")
@AdditionalPrinterColumn(name = "Ensemble", jsonPath = ".spec.ensemble")
@AdditionalPrinterColumn(name = "Phase", jsonPath = ".status.phase")
@AdditionalPrinterColumn(name = "Znodes", jsonPath = ".status.znodes", type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "File", jsonPath = ".status.file")
@AdditionalPrinterColumn(
        name = "Age",
        jsonPath = ".metadata.creationTimestamp",
        type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
        value = "self.metadata.name.size() <= 63",
        message = "metadata.name must have at most 63 characters, because a Job is named after it")
@SuppressWarnings("serial") // CustomResource is Serializable, but Java serialization is never used
public final class EnsembleBackup extends QuorateResource<EnsembleBackupSpec, EnsembleBackupStatus>
        implements Namespaced {
    /** Returns the CustomResourceDefinition as YAML, ready for {@code kubectl apply -f -}. */
    public static String definitionYaml() {
        return definition("ensemblebackups.quorate.dev.yaml");
    }
}
