package dev.quorate.e2e;

import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.SocketQueues;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** Measures the memory of a member's container from its node, because the image has no tools. */
public final class MemberMemory {
    /** Makes a member's JVM collect its garbage and print its objects on SIGQUIT. {@link #liveHeapBytes} needs it. */
    public static final String JVM_FLAG = "-XX:+PrintClassHistogram";

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
    private static final int CLIENT_PORT = 2181;

    /**
     * Samples the memory until the cgroup is gone. The kernel's own peak is of no use, because it includes the page cache.
     * A sample is the counter of anonymous memory, {@code anon} in cgroup v2 and {@code rss} in v1, followed by the sockets
     * with a queue. Only cgroup v2 would charge those to the container.
     */
    private static final String SAMPLER = """
            stat=$(find /sys/fs/cgroup -path "*$1*" -name memory.stat | head -n 1)
            net=/proc/$(head -n 1 "${stat%/*}/cgroup.procs")/net
            sample() {
              grep -E '^(anon|rss) ' "$stat" || return 1
              grep -hv ' 00000000:00000000 ' "$net/tcp" "$net/tcp6" || true
            }
            sample > "/tmp/$1" || exit 1
            while sample; do sleep 0.5; done >> "/tmp/$1" 2> /dev/null &
            """;

    /** The memory of a container at one moment. */
    public record Sample(long anonymousBytes, SocketQueues clientSockets) {
        public long socketBytes() {
            return clientSockets.sendBytes() + clientSockets.receiveBytes();
        }

        public long totalBytes() {
            return anonymousBytes + socketBytes();
        }
    }

    private final KubernetesNodes nodes = KubernetesNodes.running();
    private final PodResource pod;
    private final String node;
    private final String containerId;

    /** Starts to sample the Pod's current container. */
    public MemberMemory(PodResource pod) {
        Pod current = pod.require();
        this.pod = pod;
        this.node = current.getSpec().getNodeName();
        this.containerId = current.getStatus()
                .getContainerStatuses()
                .getFirst()
                .getContainerID()
                .substring("containerd://".length());
        nodes.run(node, "sh", "-c", SAMPLER, "sampler", containerId);
    }

    /** Returns the sample with the highest value. */
    public Sample peak(ToLongFunction<Sample> value) {
        return Pattern.compile("(?m)^(anon|rss) ")
                .splitAsStream(nodes.run(node, "cat", "/tmp/" + containerId))
                .filter(text -> text.contains("\n"))
                .map(text -> new Sample(
                        Long.parseLong(text.substring(0, text.indexOf('\n'))), SocketQueues.of(text, CLIENT_PORT)))
                .max(Comparator.comparingLong(value))
                .orElseThrow();
    }

    /** Pauses the member for a full collection, and returns the size of the objects that are left. */
    public long liveHeapBytes() {
        int before = histogramTotals().size();
        nodes.signal(node, containerId, "SIGQUIT");
        return await("a class histogram")
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(this::histogramTotals, totals -> totals.size() > before)
                .getLast();
    }

    private List<Long> histogramTotals() {
        return HISTOGRAM_TOTAL
                .matcher(pod.getLog())
                .results()
                .map(total -> Long.parseLong(total.group(1)))
                .toList();
    }
}
