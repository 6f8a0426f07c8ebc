package dev.quorate.operator.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests whether a Pod that a ResourceQuota rejects would fit once the Pod that it replaces is deleted. The freed amount
 * must account for sidecars, init containers and Pod overhead as Kubernetes does.
 */
class ExceededQuotaTest {
    private static final String SIDECAR = "{restartPolicy: Always, resources: {requests: {cpu: 2}}}";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            initContainers: []                                              | 4
            initContainers: [SIDECAR]                                       | 6
            initContainers: [{resources: {requests: {cpu: 3}}}]             | 4
            initContainers: [{resources: {requests: {cpu: 7}}}, SIDECAR]    | 7
            initContainers: [SIDECAR, {resources: {requests: {cpu: 7}}}]    | 9
            overhead: {cpu: 1}                                              | 5
            """)
    void podFreesWhatKubernetesChargesForIt(String fields, int cpus) {
        Pod pod = Serialization.unmarshal(
                "spec: {containers: [{resources: {requests: {cpu: 4}}}], " + fields.replace("SIDECAR", SIDECAR) + "}",
                Pod.class);
        assertThat(ExceededQuota.fitsWithout(pod, fullQuota(cpus))).isTrue();
        assertThat(ExceededQuota.fitsWithout(pod, fullQuota(cpus + 1))).isFalse();
    }

    private static String fullQuota(int requestedCpus) {
        return "exceeded quota: team, requested: requests.cpu=" + requestedCpus
                + ", used: requests.cpu=30, limited: requests.cpu=30";
    }
}
