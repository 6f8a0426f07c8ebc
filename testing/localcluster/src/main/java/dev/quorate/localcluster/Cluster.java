package dev.quorate.localcluster;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.Routes;
import dev.quorate.admin.tls.AdminTls;
import dev.quorate.admin.tls.Pem;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The Kubernetes cluster on which an end-to-end test runs the operator: either a real one or {@link LocalCluster}. A
 * test uses {@link #client()} for everything that the API can do, and the other methods for the rest, such as killing
 * processes, restarting the operator and failing nodes. It does not know whether the cluster is real.
 */
public interface Cluster extends AutoCloseable {
    /** A client with administrator rights. */
    KubernetesClient client();

    /** The namespace that the operator watches. */
    String namespace();

    default Resource<Ensemble> ensemble(String name) {
        return client().resources(Ensemble.class).inNamespace(namespace()).withName(name);
    }

    /** The Pods that have the label of this Ensemble. */
    default List<Pod> pods(String ensemble) {
        return client().pods()
                .inNamespace(namespace())
                .withLabel("quorate.dev/ensemble", ensemble)
                .list()
                .getItems();
    }

    default PodResource pod(String name) {
        return client().pods().inNamespace(namespace()).withName(name);
    }

    default Resource<PersistentVolumeClaim> pvc(String name) {
        return client().persistentVolumeClaims().inNamespace(namespace()).withName(name);
    }

    default Resource<Secret> secret(String name) {
        return client().secrets().inNamespace(namespace()).withName(name);
    }

    /** The image that an Ensemble names to get the server of this build. */
    String image();

    /** The same image under another tag, as the target of an upgrade. */
    default String nextImage() {
        return image() + "-next";
    }

    /** Provides a copy of the image under this tag, whose JVM gets one more option, and returns its name. */
    String imageWithJvmOption(String tag, String option);

    /** Sends SIGKILL to the process of a Pod's container. The Pod stays. */
    void killProcess(String pod);

    /**
     * A connect string that a client in this JVM can use.
     *
     * @param pods the names of the member Pods
     */
    String connectString(List<String> pods);

    /** Returns the CAs that the members of an Ensemble trust, in PEM, or empty if it has no certificate. */
    default Optional<String> memberCa(String ensemble) {
        return Optional.ofNullable(
                        secret(EnsembleNames.memberCertificatesSecret(ensemble)).get())
                .map(secret -> Base64.getDecoder().decode(secret.getData().get(EnsembleNames.CA_BUNDLE_KEY)))
                .map(pem -> new String(pem, StandardCharsets.US_ASCII));
    }

    /** Returns a context that accepts the admin port of the Ensemble's members at any address. */
    default SSLContext adminTls(String ensemble) {
        String pem = memberCa(ensemble).orElseThrow(() -> new IllegalStateException(ensemble + " has no CA"));
        try {
            return AdminTls.context(
                    Pem.certificates(pem.getBytes(StandardCharsets.US_ASCII)),
                    EnsembleNames.clientService(ensemble) + "." + namespace() + ".svc",
                    null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot use the CA of " + ensemble, e);
        }
    }

    /** Returns the body of a GET on a Pod's admin port, or throws if the Pod does not answer. */
    String adminGet(String pod, String path);

    /** Returns the status of the member in a Pod, or throws if the Pod does not answer with one. */
    default MemberStatus memberStatus(String pod) {
        return AdminJson.readResponse(adminGet(pod, Routes.STATUS), MemberStatus.class);
    }

    /** Starts the operator. */
    void startOperator();

    /** Creates a further namespace, which {@link #close} deletes, and returns its name. */
    String createNamespace(String suffix);

    /** Starts the operator for its own namespace and these, as the chart value {@code watch.namespaces} does. */
    void startOperatorAlsoFor(List<String> namespaces);

    /** Kills the operator, whatever it is doing. */
    void stopOperator();

    /** Kills the active operator, and waits until another one is active. */
    void replaceOperator();

    /** Uninstalls and reinstalls the operator. The Ensembles' objects stay. */
    void reinstallOperator();

    /** Replaces the operator by this build's with a changed setting, and waits until it runs. */
    void upgradeOperator();

    /** Starts the operator of a release, and provides its server image under the tag {@code version}. */
    void startOlderOperator(String version);

    /** Starts a second, independent operator. Both are active, as can happen when a Lease changes hands. */
    void startSecondOperator();

    /** Stops the second operator. */
    void stopSecondOperator();

    /** Makes the API server unreachable for this long. Members and clients are not affected. */
    void cutOffApi(Duration outage) throws InterruptedException;

    /**
     * Makes the cluster's DNS cache positive and negative answers for this long.
     *
     * @return false if the cluster has no DNS that a scenario may change
     */
    boolean setDnsCache(Duration ttl);

    /** Provides volumes for a StorageClass without a provisioner, or skips the test if it cannot. */
    void offerVolumes(String storageClass);

    /** The nodes that a scenario may drain or take down. Empty on a single node and on an existing cluster. */
    List<String> spareNodes();

    /** Freezes a spare node and its Pods until {@link #thaw}. */
    void freeze(String node);

    /** Resumes a frozen node. */
    void thaw(String node);

    /** Cuts a spare node and its Pods off the network until {@link #reconnect}. */
    void cutOff(String node);

    /** Reconnects a node that was cut off. */
    void reconnect(String node);

    /** Kills a spare node and everything on it. */
    void switchOff(String node);

    /** Restarts a killed node with its disk intact. */
    void switchOn(String node);

    /** Stops and deletes everything that this object created. */
    @Override
    void close();
}
