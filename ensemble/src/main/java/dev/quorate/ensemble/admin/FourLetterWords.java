package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.zab.Zxid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers ZooKeeper's four-letter words in ZooKeeper's formats. Tools depend on the details: ZooKeeper's test client
 * expects {@code stat} to begin with "Zookeeper version:", and monitors parse {@code srvr} and {@code mntr} by line.
 */
public final class FourLetterWords {
    /** For the image's checks, which may have only the client port: "yes" if the member is shutting down, else "no". */
    public static final String IS_SHUTTING_DOWN = "issd";

    private static final Set<String> LONG_ANSWERS = Set.of("stat", "cons", "dump", "wchc", "wchp");

    private static final Set<String> OFFERED =
            Set.of("conf cons crst dirs dump envi gtmk hash isro issd mntr ruok srst srvr stat stmk wchc wchp wchs"
                    .split(" "));
    private static final Logger LOG = LoggerFactory.getLogger(FourLetterWords.class);

    private final Diagnostics member;
    private final BooleanSupplier isWhitelistSet;
    private final Set<String> loggedWords = ConcurrentHashMap.newKeySet();

    /** @param isWhitelistSet whether the user has set the whitelist, to any value */
    public FourLetterWords(Diagnostics member, BooleanSupplier isWhitelistSet) {
        this.member = member;
        this.isWhitelistSet = isWhitelistSet;
    }

    /**
     * Answers a word. The reply is the complete text, and may be sent later and from another thread.
     *
     * @param request the word; {@code stmk} may be followed by a space and its mask in decimal
     */
    public void answer(String request, Consumer<String> reply) {
        String word = request.substring(0, 4);
        boolean isAllowed = isAllowed(word);
        logRefusal(word, isAllowed);
        if (!isAllowed) {
            reply.accept(word + " is not executed because it is not in the whitelist.\n");
            return;
        }
        member.answer(
                LONG_ANSWERS.contains(word),
                view -> render(word, request.substring(4).strip(), view),
                reply,
                error -> reply.accept(error + "\n"));
    }

    /** A script's pipe hides the refusal. Unknown words share one line, because any four letters are a word. */
    private void logRefusal(String word, boolean isAllowed) {
        if (!OFFERED.contains(word)) {
            if (loggedWords.add("")) {
                LOG.warn(
                        "Refused the four-letter word {}, which this server does not offer. Further unknown words are not logged",
                        word);
            }
        } else if (!isAllowed && loggedWords.add(word)) {
            LOG.warn(
                    "Refused the four-letter word {}, which is not in {}. This is logged once",
                    word,
                    Settings.WORDS.key());
        }
    }

    /** As in ZooKeeper, {@code zkServer.sh} may always ask {@code srvr}, and read-only clients {@code isro}. */
    private boolean isAllowed(String word) {
        Set<String> listed = member.settings().get(Settings.WORDS);
        return listed.contains(word)
                || listed.contains("*")
                || word.equals("srvr")
                || word.equals(IS_SHUTTING_DOWN)
                || (word.equals("isro") && member.settings().get(Settings.READ_ONLY_MODE));
    }

    private String render(String word, String argument, MemberView view) {
        return switch (word) {
            case "ruok" -> "imok";
            case "envi" -> "Environment:\n" + lines(Environment.describe(member.version), "", "=");
            case "gtmk" -> Long.toString(member.traceMask);
            case "stmk" -> setTraceMask(argument);
            case "isro" -> view.isReadOnly() ? "ro" : view.acceptsClients() ? "rw" : "null";
            case IS_SHUTTING_DOWN -> view.shuttingDown() ? "yes" : "no";
            default -> view.answers(word) ? renderWhileServing(word, view) : Diagnostics.NOT_SERVING + "\n";
        };
    }

    private String renderWhileServing(String word, MemberView view) {
        return switch (word) {
            case "srvr" -> renderServer(view, "");
            case "stat" -> renderServer(view, "Clients:\n" + ListingText.connections(listedByStat(), false));
            case "mntr" -> lines(member.monitor(view), "zk_", "\t");
            case "conf" -> renderConf(view);
            case "cons" -> ListingText.connections(member.connections(), true);
            case "dump" ->
                ListingText.dump(
                        view.isLeader(),
                        member.listings.sessions(),
                        member.listings.ephemeralsBySession(),
                        ConnectionStats.snapshots(member.metrics.clients().connections));
            case "wchs" -> renderWatchSummary();
            case "wchc" -> ListingText.watchesBySession(member.listings.watchesBySession());
            case "wchp" -> ListingText.watchesByPath(member.listings.watchesByPath());
            case "dirs" -> "datadir_size: " + member.dataDirBytes() + "\nlogdir_size: " + member.logDirBytes() + "\n";
            case "hash" -> renderDigests();
            case "crst" -> {
                member.metrics.clients().connections.forEach(ConnectionStats::reset);
                yield "Connection stats reset.\n";
            }
            case "srst" -> {
                member.stats.reset(view);
                yield "Server stats reset.\n";
            }
            default -> word + " is not executed because this server does not offer it.\n";
        };
    }

    /** The default whitelist has {@code stat} for its counters, and must not reveal the clients to everyone. */
    private List<ConnectionStats.Snapshot> listedByStat() {
        return isWhitelistSet.getAsBoolean() || member.settings().get(Settings.ADMIN_DETAILS)
                ? member.connections()
                : List.of();
    }

    private String setTraceMask(String argument) {
        if (argument.isEmpty()) {
            return "stmk is not executed because it must be followed by a mask of 8 bytes.\n";
        }
        member.traceMask = Long.parseLong(argument);
        return argument;
    }

    private String renderServer(MemberView view, String clients) {
        var stats = member.stats.read(view);
        var tree = view.status().tree();
        var proposals = member.metrics.replication().proposalBytes;
        return "Zookeeper version: " + member.version + "\n"
                + (view.isReadOnly() ? "READ-ONLY mode; serving only read-only clients\n" : "") + clients
                + "Latency min/avg/max: " + stats.minLatencyMs() + "/" + stats.avgLatencyMsText() + "/"
                + stats.maxLatencyMs() + "\n"
                + "Received: " + stats.received() + "\n"
                + "Sent: " + stats.sent() + "\n"
                + "Connections: " + view.traffic().connections() + "\n"
                + "Outstanding: " + view.traffic().outstanding() + "\n"
                + "Zxid: " + Zxid.text(tree.appliedZxid()) + "\n"
                + "Mode: " + view.mode() + "\n"
                + "Node count: " + tree.znodes() + "\n"
                + (view.mode().equals("leader")
                        ? "Proposal sizes last/min/max: " + proposals.last() + "/" + proposals.min() + "/"
                                + proposals.max() + "\n"
                        : "")
                + (tree.migration().migration().isClosed() ? "Closed to clients: migration\n" : "");
    }

    private String renderConf(MemberView view) {
        var values = new LinkedHashMap<String, Object>();
        member.conf().forEach((key, value) -> {
            values.put(key, value);
            if (key.equals(Settings.DATA_DIR.key())) {
                values.put("dataDirSize", member.dataDirBytes());
            } else if (key.equals(Settings.DATA_LOG_DIR.key())) {
                values.put("dataLogSize", member.logDirBytes());
            }
        });
        values.put("clientPortListenBacklog", Diagnostics.DEFAULT_BACKLOG);
        var own = Diagnostics.serverLines(view).get(view.status().identity().id());
        if (own != null) {
            values.put("initLimit", member.settings().get(Settings.INIT_LIMIT));
            values.put("syncLimit", member.settings().get(Settings.SYNC_LIMIT));
            values.put("electionAlg", 3); // the only value that ZooKeeper accepts
            values.put("electionPort", own.electionPort());
            values.put("quorumPort", own.peerPort());
            values.put("peerType", own.observer() ? 1 : 0);
        }
        return lines(values, "", "=") + "membership: \n"
                + ConfigText.of(view.status().membership().configuration()) + "\n";
    }

    private String renderWatchSummary() {
        var summary = member.watchSummary();
        return summary.sessions() + " connections watching " + summary.paths() + " paths\nTotal watches:"
                + summary.watches() + "\n";
    }

    private String renderDigests() {
        var text = new StringBuilder();
        member.digests()
                .forEach(entry -> text.append(Long.toHexString(entry.zxid()))
                        .append(": ")
                        .append(entry.digest())
                        .append('\n'));
        return text.toString();
    }

    private static String lines(Map<String, ?> values, String prefix, String separator) {
        var text = new StringBuilder();
        values.forEach((key, value) ->
                text.append(prefix).append(key).append(separator).append(value).append('\n'));
        return text.toString();
    }
}
