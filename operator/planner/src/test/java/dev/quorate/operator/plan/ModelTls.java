package dev.quorate.operator.plan;

import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.crds.TlsSpec.PeerMode;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.ParsedCertificates;
import dev.quorate.operator.plan.state.TlsReport;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Models TLS in a {@link ClusterModel}: the Secrets, the certificates that each member has loaded, and whether clients
 * use TLS. It fails the test if two running members have incompatible TLS modes or do not trust each other.
 */
final class ModelTls {
    private final ClusterModel cluster;

    /** By Pod uid. */
    private final Map<String, CertificateBundle> loaded = new TreeMap<>();

    /** Members whose kubelet does not refresh the mounted Secret. */
    final Set<Integer> stale = new TreeSet<>();

    boolean plaintextClients;
    boolean tlsClients;

    ModelTls(ClusterModel cluster) {
        this.cluster = cluster;
    }

    void put(Secret secret) {
        cluster.objects.put(
                "Secret/" + secret.getMetadata().getName(),
                new SecretBuilder(secret)
                        .editMetadata()
                        .withUid(Objects.requireNonNullElseGet(
                                secret.getMetadata().getUid(), cluster::uid))
                        .withResourceVersion(cluster.uid())
                        .endMetadata()
                        .build());
    }

    @Nullable
    Secret secret(String name) {
        return (Secret) cluster.objects.get("Secret/" + name);
    }

    CertificateBundle mounted() {
        return ParsedCertificates.NONE
                .usable(Objects.requireNonNull(secret(ClusterModel.NAMES.memberCertificates())))
                .orElseThrow();
    }

    static TlsModes modes(ClusterModel.Member member) {
        return PodInputs.tlsModes(
                PodInputs.parse(member.pod.getMetadata().getAnnotations().get(Labels.INPUTS))
                        .orElse(null));
    }

    /** Returns the distinct modes of all Pods. */
    List<TlsModes> modes() {
        return cluster.pods.values().stream().map(ModelTls::modes).distinct().toList();
    }

    /** Leaves out removed members, which serve nothing, and whose Pods stay while the Ensemble is paused. */
    List<TlsModes> modesOfMembers() {
        return cluster.pods.entrySet().stream()
                .filter(pod -> cluster.isMember(pod.getKey()) || pod.getKey() > cluster.highestId)
                .map(pod -> modes(pod.getValue()))
                .toList();
    }

    /** The kubelet starts a Pod only when its Secret exists. */
    boolean canStart(ClusterModel.Member member) {
        return !modes(member).usesTls() || secret(ClusterModel.NAMES.memberCertificates()) != null;
    }

    /** Lets the members load the Secret, and checks every pair of them. */
    void settle() {
        List<Integer> running = cluster.pods.keySet().stream()
                .filter(id -> cluster.runs(id) && (cluster.isMember(id) || id > cluster.highestId))
                .toList();
        if (secret(ClusterModel.NAMES.memberCertificates()) != null) {
            CertificateBundle current = mounted();
            running.stream()
                    .filter(id -> !stale.contains(id) || !loaded.containsKey(member(id).uid))
                    .forEach(id -> loaded.put(member(id).uid, current));
        }
        running.forEach(from -> running.forEach(to -> checkConnects(from, to)));
    }

    private void checkConnects(int from, int to) {
        PeerMode caller = modes(member(from)).peers();
        PeerMode callee = modes(member(to)).peers();
        boolean withTls = caller == PeerMode.Preferred || caller == PeerMode.Required;
        ClusterModel.check(
                callee != (withTls ? PeerMode.Disabled : PeerMode.Required),
                "Member " + from + " (" + caller + ") cannot connect to member " + to + " (" + callee + ")");
        ClusterModel.check(
                !withTls || (trusts(from, to) && trusts(to, from)),
                "Members " + from + " and " + to + " do not trust each other");
    }

    private boolean trusts(int id, int other) {
        return loaded(id).authorities().contains(loaded(other).issuer());
    }

    CertificateBundle loaded(int id) {
        return Objects.requireNonNull(loaded.get(member(id).uid));
    }

    private ClusterModel.Member member(int id) {
        return Objects.requireNonNull(cluster.pods.get(id));
    }

    @Nullable
    TlsReport report(ClusterModel.Member member) {
        CertificateBundle bundle = loaded.get(member.uid);
        TlsModes modes = modes(member);
        return bundle == null || !modes.usesTls()
                ? null
                : new TlsReport(
                        CertificateBundle.fingerprints(List.of(bundle.certificate())),
                        CertificateBundle.fingerprints(bundle.authorities()),
                        null,
                        plaintextClients && modes.clients() != ClientMode.Required,
                        tlsClients && modes.clients() != ClientMode.Disabled);
    }
}
