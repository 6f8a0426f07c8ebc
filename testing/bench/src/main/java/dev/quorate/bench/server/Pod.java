package dev.quorate.bench.server;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;

/**
 * The limits of each member, which a control group enforces as it does for a Kubernetes Pod.
 *
 * @param cpus the CPU limit, or 0 for none
 */
public record Pod(Cgroups cgroups, long memoryBytes, double cpus) {
    /** The heap of a server without an image, in percent of the memory limit. */
    public static final int HEAP_PERCENT = 75;

    /** What Quorate's members present to each other and on the admin port, as under the operator's defaults. */
    static final Credential CERTIFICATE = new TestCa("pod").issue("CN=member", Members.HOST);

    public Pod withoutCpuLimit() {
        return new Pod(cgroups, memoryBytes, 0);
    }
}
