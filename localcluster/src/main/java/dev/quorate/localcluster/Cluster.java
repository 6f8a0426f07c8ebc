package dev.quorate.localcluster;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;

/**
 * A Kubernetes with the operator in it, as a scenario sees it. A scenario reads and writes through the client and
 * does with this object only what no API call does; it does not know which cluster it has.
 */
public interface Cluster extends AutoCloseable {
    /** For everything that the API has. It may do all that an administrator may. */
    KubernetesClient client();

    /** The namespace that the operator watches, made for this cluster object. */
    String namespace();

    /** The image that an Ensemble names to get the server of this build. */
    String image();

    /** The same image under another name, to be upgraded to. */
    default String nextImage() {
        return image() + "-next";
    }

    /** The server of the release before, once {@link #startOlderOperator} found one. */
    default String olderImage() {
        return image() + "-before";
    }

    /** kill -9 of the process of a pod's container; the pod stays. */
    void killProcess(String pod);

    /**
     * A connect string by which a client in this very process reaches the pods.
     *
     * @param pods names of pods that serve clients
     */
    String connectString(List<String> pods);

    /** The answer of a pod to GET on its admin port, for example {@code /v1/status}; fails when there is none. */
    String ask(String pod, String path);

    /** Starts the operator anew after {@link #stopOperator()}. */
    void startOperator();

    /** Ends the operator at once, wherever it is in its work; everything else goes on. */
    void stopOperator();

    /** Ends the operator that is at work as a crash would; returns when another one is. */
    void replaceOperator();

    /** Takes the operator out of the cluster and puts it in again; what belongs to Ensembles stays. */
    void reinstallOperator();

    /** Puts an operator with another setting in the place of the one that runs; returns when the new one is there. */
    void upgradeOperator();

    /**
     * Starts the operator of the release before instead of this one, for {@link #upgradeOperator()} to follow.
     *
     * @return whether there is a release before
     */
    boolean startOlderOperator();

    /** Starts one more operator, which knows nothing of the first: both are at work, as when a lease changes hands. */
    void startSecondOperator();

    /** Ends what {@link #startSecondOperator()} started. */
    void stopSecondOperator();

    /** Nobody reaches the API server for this long; returns when it is back. Members and their clients go on. */
    void cutOffApi(Duration away) throws InterruptedException;

    /**
     * The cluster's DNS remembers an answer for this long from now on, also that there is none.
     *
     * @return whether it has a DNS that a scenario may change
     */
    boolean cacheNames(Duration remembered);

    /** Has volumes of 1Gi for members whose StorageClass has no provisioner; skips the test where it can't. */
    void offerVolumes(String storageClass);

    /** The nodes that a scenario may empty or take away; none where there is but one, or where they are not its own. */
    List<String> spareNodes();

    /** The machine of a spare node stands still, with all that runs on it, until {@link #thaw}. */
    void freeze(String node);

    /** Lets a frozen node go on. */
    void thaw(String node);

    /** The machine of a spare node is killed, with all that runs on it. */
    void switchOff(String node);

    /** Starts a node again that was switched off, with what its disk holds. */
    void switchOn(String node);

    /** Takes away all that this object made; nothing it started is left. */
    @Override
    void close();
}
