package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.KubernetesClientException;

/** A request was not sent, because this operator does not hold the Lease. */
final class LeaseNotHeldException extends KubernetesClientException {
    private static final long serialVersionUID = 1;

    LeaseNotHeldException(String request) {
        super("Not sending " + request + ": this operator does not hold the Lease");
    }
}
