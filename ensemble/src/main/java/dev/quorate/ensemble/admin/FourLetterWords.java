package dev.quorate.ensemble.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.zab.Zxid;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Answers ZooKeeper's four-letter words in ZooKeeper's formats. Tools depend on the details: ZooKeeper's test client
 * expects {@code stat} to begin with "Zookeeper version:", and monitors parse {@code srvr} and {@code mntr} by line.
 */
public final class FourLetterWords {
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";
    private static final Set<String> WORDS = Set.of("ruok", "srvr", "stat", "mntr", "conf", "isro");

    private final LoopGateway loop;
    private final Supplier<Set<String>> allowed;
    private final Supplier<Map<String, String>> settings;
    private final String version;

    /**
     * @param allowed the words that are currently enabled; {@code *} enables all
     * @param settings the current settings, in the order in which {@code conf} lists them
     * @param version the release in ZooKeeper's format: {@code 3.9.5-..., built on MM/dd/yyyy HH:mm UTC}
     */
    public FourLetterWords(LoopGateway loop, Supplier<Set<String>> allowed, Supplier<Map<String, String>> settings,
            String version) {
        this.loop = loop;
        this.allowed = allowed;
        this.settings = settings;
        this.version = version;
    }

    /** Answers a word. The reply is the complete text, and may be sent later and from another thread. */
    public void answer(String word, Consumer<String> reply) {
        Set<String> listed = allowed.get();
        if (!listed.contains(word) && !listed.contains("*")) {
            reply.accept(word + " is not executed because it is not in the whitelist.\n");
        } else if (!WORDS.contains(word)) {
            reply.accept(word + " is not executed because this server does not offer it.\n");
        } else {
            loop.observe(view -> reply.accept(render(word, view)), () -> reply.accept(NOT_SERVING));
        }
    }

    private String render(String word, MemberView view) {
        if (word.equals("ruok")) {
            return "imok";
        }
        if (!view.isServing()) {
            return NOT_SERVING;
        }
        return switch (word) {
            case "isro" -> "rw";
            case "srvr" -> renderServer(view, "");
            case "stat" -> renderServer(view, "Clients:\n\n");
            case "conf" -> renderConf(view);
            default -> renderMonitor(view);
        };
    }

    private String renderServer(MemberView view, String clients) {
        var traffic = view.traffic();
        var tree = view.status().tree();
        return "Zookeeper version: " + version + "\n" + clients
                + "Latency min/avg/max: " + String.join("/", latency(traffic.latencyNs())) + "\n"
                + "Received: " + traffic.received() + "\n"
                + "Sent: " + traffic.sent() + "\n"
                + "Connections: " + traffic.connections() + "\n"
                + "Outstanding: " + traffic.outstanding() + "\n"
                + "Zxid: " + Zxid.text(tree.appliedZxid()) + "\n"
                + "Mode: " + view.mode() + "\n"
                + "Node count: " + tree.znodes() + "\n";
    }

    private String renderConf(MemberView view) {
        var text = new StringBuilder();
        settings.get().forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.append("membership: \n").append(ConfigText.of(view.status().membership().configuration()))
                .append('\n').toString();
    }

    private String renderMonitor(MemberView view) {
        var text = new StringBuilder();
        var latency = latency(view.traffic().latencyNs());
        var tree = view.status().tree();
        appendLine(text, "version", version);
        appendLine(text, "server_state", view.mode());
        appendLine(text, "peer_state", peerState(view));
        appendLine(text, "min_latency", latency[0]);
        appendLine(text, "avg_latency", latency[1]);
        appendLine(text, "max_latency", latency[2]);
        appendLine(text, "packets_received", view.traffic().received());
        appendLine(text, "packets_sent", view.traffic().sent());
        appendLine(text, "num_alive_connections", view.traffic().connections());
        appendLine(text, "outstanding_requests", view.traffic().outstanding());
        appendLine(text, "znode_count", tree.znodes());
        appendLine(text, "watch_count", tree.watches());
        appendLine(text, "ephemerals_count", tree.ephemerals());
        appendLine(text, "approximate_data_size", tree.dataBytes());
        appendLine(text, "global_sessions", tree.sessions());
        appendLine(text, "uptime", view.status().identity().uptimeMs());
        appendLine(text, "quorum_size", view.status().membership().voters().size());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            appendLine(text, "open_file_descriptor_count", unix.getOpenFileDescriptorCount());
            appendLine(text, "max_file_descriptor_count", unix.getMaxFileDescriptorCount());
        }
        if (view.isLeader()) {
            appendLeaderLines(view, text);
        }
        return text.toString();
    }

    private static void appendLeaderLines(MemberView view, StringBuilder text) {
        var learners = view.status().peer().learners();
        appendLine(text, "learners", learners.size());
        appendLine(text, "synced_followers", learners.stream().filter(learner -> learner.inSync() && learner.voter()).count());
        appendLine(text, "synced_observers", learners.stream().filter(learner -> learner.inSync() && !learner.voter()).count());
        appendLine(text, "pending_syncs", learners.stream().filter(learner -> !learner.inSync()).count());
    }

    private static String peerState(MemberView view) {
        return switch (view.status().peer().role()) {
            case LEADING -> "leading - broadcast";
            case FOLLOWING -> "following - broadcast";
            case OBSERVING -> "observing - broadcast";
            case BOOTSTRAPPING, LOOKING, STOPPED -> "looking";
        };
    }

    private static void appendLine(StringBuilder text, String name, Object value) {
        text.append("zk_").append(name).append('\t').append(value).append('\n');
    }

    /** Returns the minimum, mean and maximum in milliseconds. Parsers expect integers for minimum and maximum. */
    private static String[] latency(Histogram latencyNs) {
        long count = latencyNs.count();
        double meanMs = count == 0 ? 0 : latencyNs.sum() / 1e6 / count;
        return new String[]{Long.toString(latencyNs.min() / 1_000_000), String.format(Locale.ROOT, "%.4f", meanMs),
                Long.toString(latencyNs.max() / 1_000_000)};
    }
}
