package dev.quorate.operator.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.crds.S3Storage;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Refusals;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the {@link AccessPolicy} to the members of an Ensemble and to its Jobs. */
public final class AccessCheck {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern SECRET_NAME = Pattern.compile("[a-z0-9][-a-z0-9.]{0,252}");
    private static final String STORAGE = "backup.destination.";

    /** The fields of the Pod template that grant access and that Jobs inherit. */
    private static final List<String> JOB_FIELDS =
            List.of("securityContext", "containerSecurityContext", "runtimeClassName", "imagePullSecrets");

    /** They name the ServiceAccount whose token a Secret holds. OpenShift also puts one into pull Secrets. */
    private static final List<String> ACCOUNT_ANNOTATIONS =
            List.of("kubernetes.io/service-account.name", "openshift.io/internal-registry-auth-token.service-account");

    private final AccessPolicy policy;
    private final Function<String, Optional<Secret>> secrets;

    /** @param secrets reads a Secret of the operator's namespace */
    public AccessCheck(AccessPolicy policy, Function<String, Optional<Secret>> secrets) {
        this.policy = policy;
        this.secrets = secrets;
    }

    /**
     * Returns what is refused for the members. A refused backup destination stops only the Jobs.
     *
     * @param written the spec as its author wrote it, without the default image
     */
    public Refusals ofMembers(EnsembleSpec written, ObservedState observed) {
        if (policy.forbiddenFields().isEmpty() && !isOwn(observed.names())) {
            return Refusals.NONE;
        }
        var pass = new Pass(observed.names());
        ObjectNode spec = JSON.valueToTree(written);
        spec.remove(List.of("backup", "bootstrap", "restore"));
        var messages = new ArrayList<>(pass.refusals("spec", "", spec));
        List<String> derived = pass.derivedNames();
        messages.addAll(derived);
        boolean certificateSource =
                !derived.isEmpty() || messages.stream().anyMatch(text -> text.startsWith("spec.tls."));
        List<PodInputs> inputs = Stream.concat(
                        observed.pods().values().stream()
                                .map(pod -> pod.origin().inputs()),
                        observed.pvcs().values().stream()
                                .map(pvc -> pvc.recorded().inputs()))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        Set<PodTemplate> templates = pass.reserved(inputs, PodInputs::podTemplate);
        Set<AuthSpec> auths = pass.reserved(inputs, PodInputs::auth);
        return new Refusals(messages, certificateSource, templates, auths);
    }

    /**
     * Returns why no Job of this ensemble may use the storage.
     *
     * @param path the field that holds the storage
     * @param file the backup to read, or empty
     */
    public Optional<String> ofJob(
            ResourceNames names, EnsembleSpec spec, String path, BackupStorage storage, String file) {
        var pass = new Pass(names);
        var messages = new ArrayList<>(pass.refusals(path, STORAGE, JSON.valueToTree(storage)));
        if (spec.podTemplate() != null) {
            ObjectNode template = JSON.valueToTree(spec.podTemplate());
            messages.addAll(
                    pass.refusals("the Ensemble's spec.podTemplate", "podTemplate.", template.retain(JOB_FIELDS)));
        }
        destination(path, storage, file).ifPresent(messages::add);
        return messages.isEmpty() ? Optional.empty() : Optional.of(String.join(". ", messages));
    }

    private Optional<String> destination(String path, BackupStorage storage, String file) {
        List<AllowedDestination> allowed = policy.backupDestinations();
        if (allowed.isEmpty()) {
            return Optional.empty();
        }
        if (allowed.stream().noneMatch(destination -> destination.matches(storage))) {
            return Optional.of(path + " is not among the operator's restrictions.backupDestinations: use "
                    + allowed.stream().map(AllowedDestination::describe).collect(Collectors.joining(" or ")));
        }
        // A server or proxy that resolves such a segment would reach another bucket.
        S3Storage s3 = storage.s3();
        return s3 != null && ("/" + s3.prefix() + "/" + file + "/").contains("/../")
                ? Optional.of(path + " has a path with the segment '..', which could leave the bucket: remove it")
                : Optional.empty();
    }

    private boolean isOwn(ResourceNames names) {
        return names.namespace().equals(policy.namespace());
    }

    /** One check of one ensemble, which reads each Secret at most once. */
    private final class Pass {
        private final ResourceNames names;
        private final Map<String, Optional<Secret>> read = new HashMap<>();

        Pass(ResourceNames names) {
            this.names = names;
        }

        /** @param prefix how the forbidden fields inside the value begin */
        List<String> refusals(String path, String prefix, JsonNode value) {
            Stream<String> forbidden = policy.forbiddenFields().stream()
                    .filter(field -> field.startsWith(prefix))
                    .map(field -> field.substring(prefix.length()))
                    .filter(field -> isSet(value.at("/" + field.replace('.', '/'))))
                    .map(field -> path + "." + field
                            + " is forbidden by the operator's restrictions.forbiddenFields: remove it");
            return Stream.concat(reserved(Reference.in(path, value).stream()), forbidden)
                    .toList();
        }

        /** The name of an Ensemble selects objects that its Pods use or that the operator overwrites. */
        List<String> derivedNames() {
            if (!isOwn(names)) {
                return List.of();
            }
            return Stream.concat(
                            Stream.of(names.serviceAccount())
                                    .filter(policy.ownServiceAccounts()::contains)
                                    .map(name -> "ServiceAccount " + name),
                            Stream.of(
                                            names.credentials(),
                                            names.binding(),
                                            names.memberCertificates(),
                                            names.operatorCa(),
                                            names.issuedCertificate())
                                    .filter(policy.ownSecrets()::contains)
                                    .map(name -> "Secret " + name))
                    .map(object ->
                            "An Ensemble of this name would use the operator's " + object + ": choose another name")
                    .toList();
        }

        /** Returns the parts of recorded inputs that name something of the operator. */
        <T> Set<T> reserved(List<PodInputs> inputs, Function<PodInputs, @Nullable T> part) {
            return inputs.stream()
                    .flatMap(each -> Stream.ofNullable(part.apply(each)))
                    .filter(value -> reserved(Reference.in("", JSON.valueToTree(value)).stream())
                            .findAny()
                            .isPresent())
                    .collect(Collectors.toSet());
        }

        private Stream<String> reserved(Stream<Reference> references) {
            return references
                    .filter(reference -> isOwn(names))
                    .flatMap(reference -> describe(reference).stream()
                            .map(what -> reference.field() + " names " + reference.name() + ", " + what
                                    + ", which is refused in the operator's namespace: name another one"));
        }

        private Optional<String> describe(Reference reference) {
            String name = reference.name();
            if (reference.kind() == Reference.Kind.SERVICE_ACCOUNT) {
                return policy.ownServiceAccounts().contains(name)
                        ? Optional.of("a ServiceAccount of the operator")
                        : Optional.empty();
            }
            if (reference.kind() == Reference.Kind.SECRET && policy.ownSecrets().contains(name)) {
                return Optional.of("a Secret of the operator");
            }
            if (name.startsWith("sh.helm.release.")) {
                return Optional.of("the Secret of a Helm release");
            }
            return SECRET_NAME.matcher(name).matches()
                    ? read.computeIfAbsent(name, secrets)
                            .filter(this::holdsToken)
                            .map(secret -> "the token of a ServiceAccount")
                    : Optional.empty();
        }

        private boolean holdsToken(Secret secret) {
            Map<String, String> annotations =
                    Objects.requireNonNullElse(secret.getMetadata().getAnnotations(), Map.of());
            return "kubernetes.io/service-account-token".equals(secret.getType())
                    || ACCOUNT_ANNOTATIONS.stream()
                            .anyMatch(key -> policy.ownServiceAccounts().contains(annotations.getOrDefault(key, "")));
        }
    }

    /** An empty object counts, because an empty security context removes the defaults. */
    private static boolean isSet(JsonNode value) {
        if (value.isContainerNode()) {
            return value.isObject() || !value.isEmpty();
        }
        return value.isBoolean() ? value.asBoolean() : !value.isMissingNode() && !value.isNull();
    }
}
