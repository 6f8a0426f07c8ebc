package dev.quorate.ensemble.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.quorate.ensemble.settings.Settings;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the read-only commands of ZooKeeper's AdminServer at {@code /commands/NAME}. As in ZooKeeper, an unknown
 * command and a member that does not serve are reported in the field {@code error}, with status 200.
 *
 * <p>The admin port has no authentication. Pages that reveal more than {@code /v1/status} and {@code /metrics} do are
 * therefore served only with {@link Settings#ADMIN_DETAILS}.
 */
public final class CommandPages {
    /** The path of the index, and the prefix of all commands. */
    public static final String ROOT = "/commands";

    private static final Set<String> NOT_READ_ONLY = Set.of(
            "connection_stat_reset",
            "crst",
            "stat_reset",
            "srst",
            "observer_connection_stat_reset",
            "orst",
            "set_trace_mask",
            "stmk");

    /** The subcommand of the tool that replaces each command. */
    private static final Map<String, String> REPLACED =
            Map.of("snapshot", "backup", "snap", "backup", "restore", "restore", "rest", "restore");

    private static final Logger LOG = LoggerFactory.getLogger(CommandPages.class);

    private final Diagnostics member;
    private final List<Page> pages;
    private final Set<String> loggedCommands = ConcurrentHashMap.newKeySet();

    private enum Trait {
        /** Reveals znode paths, session ids, client addresses or the member's file system. */
        DETAILS,
        /** Grows with the number of clients or znodes. */
        LONG,
        /** Is also answered while the member does not serve clients. */
        ALWAYS
    }

    /** @param names the primary name, followed by its aliases, of which the four-letter word is the last */
    private record Page(List<String> names, Function<MemberView, Map<String, ?>> fields, Set<Trait> traits) {}

    /** Jackson loads many classes, so this happens at the first request. */
    private static final class Json {
        static final ObjectWriter WRITER = new ObjectMapper().writerWithDefaultPrettyPrinter();
    }

    public CommandPages(Diagnostics member) {
        this.member = member;
        var fields = new CommandFields(member);
        this.pages = List.of(
                page("configuration conf config", fields::configuration, Trait.DETAILS),
                page("connections cons", unused -> fields.connections(true), Trait.DETAILS, Trait.LONG),
                page("dirs", unused -> fields.directories()),
                page("dump", fields::dump, Trait.DETAILS, Trait.LONG),
                page(
                        "environment env envi",
                        unused -> Environment.describe(member.version),
                        Trait.DETAILS,
                        Trait.ALWAYS),
                page("get_trace_mask gtmk", unused -> Map.of("tracemask", member.traceMask), Trait.ALWAYS),
                page("hash", unused -> Map.of("digests", member.digests())),
                page("initial_configuration icfg", unused -> fields.initialConfiguration(), Trait.DETAILS),
                page("is_read_only isro", CommandFields::readOnly),
                page("last_snapshot lsnp", unused -> fields.lastSnapshot()),
                page("leader lead", CommandFields::leader),
                page("monitor mntr", member::monitor, Trait.ALWAYS),
                page("observers obsr", CommandFields::observers),
                page("ruok", unused -> Map.of()),
                page("server_stats srvr", fields::serverStats),
                page("stats stat", fields::stats, Trait.LONG),
                page("system_properties sysp", unused -> Environment.systemProperties(), Trait.DETAILS, Trait.ALWAYS),
                page("voting_view", CommandFields::votingView),
                page("watch_summary wchs", unused -> fields.watchSummary()),
                page(
                        "watches wchc",
                        unused -> Map.of("session_id_to_watched_paths", member.listings.watchesBySession()),
                        Trait.DETAILS,
                        Trait.LONG),
                page(
                        "watches_by_path wchp",
                        unused -> Map.of("path_to_session_ids", member.listings.watchesByPath()),
                        Trait.DETAILS,
                        Trait.LONG),
                page("zabstate", CommandFields::zabState, Trait.ALWAYS));
    }

    private static Page page(String names, Function<MemberView, Map<String, ?>> fields, Trait... traits) {
        return new Page(List.of(names.split(" ")), fields, Set.of(traits));
    }

    public static boolean serves(String path) {
        return path.equals(ROOT) || path.startsWith(ROOT + "/");
    }

    /** Whether {@link #get} answers with the subcommand that replaces this command. ZooKeeper's restore is a POST. */
    public static boolean isReplaced(String path) {
        return serves(path) && REPLACED.containsKey(nameIn(path));
    }

    private static String nameIn(String path) {
        return path.substring(Math.min(path.length(), ROOT.length() + 1));
    }

    /** Handles a path that it {@link #serves}. The reply may be sent later and from another thread. */
    public void get(String path, AdminPages.Reply reply) {
        String name = nameIn(path);
        Page page = pages.stream()
                .filter(each -> each.names().contains(name))
                .findFirst()
                .orElse(null);
        if (name.isEmpty()) {
            reply.send(200, "text/html; charset=utf-8", index());
        } else if (NOT_READ_ONLY.contains(name)) {
            forbid(name, "This server offers only the read-only commands", reply);
        } else if (REPLACED.containsKey(name)) {
            forbid(name, "This server does not offer this command: use quorate " + REPLACED.get(name), reply);
        } else if (page == null) {
            refuse(200, name, "Unknown command: " + name, reply);
        } else if (page.traits().contains(Trait.DETAILS) && !member.settings().get(Settings.ADMIN_DETAILS)) {
            forbid(
                    name,
                    "This command is served only with " + Settings.ADMIN_DETAILS.key()
                            + "=true, because the admin port has no authentication",
                    reply);
        } else {
            member.answer(
                    page.traits().contains(Trait.LONG),
                    view -> render(page, name, view),
                    body -> reply.send(200, AdminPages.JSON, body),
                    error -> reply.send(503, AdminPages.JSON, json(Map.of(), name, error)));
        }
    }

    /** A script's pipe hides the refusal. Only known names get here, so the log is bounded. */
    private void forbid(String name, String reason, AdminPages.Reply reply) {
        if (loggedCommands.add(name)) {
            LOG.warn("Refused {}/{}: {}. This is logged once", ROOT, name, reason);
        }
        refuse(403, name, reason, reply);
    }

    /** Leaves the caller's thread, which may be the loop's. */
    private static void refuse(int status, String name, String error, AdminPages.Reply reply) {
        Thread.startVirtualThread(() -> reply.send(status, AdminPages.JSON, json(Map.of(), name, error)));
    }

    private static String render(Page page, String name, MemberView view) {
        return view.answers(page.names().getLast()) || page.traits().contains(Trait.ALWAYS)
                ? json(page.fields().apply(view), page.names().getFirst(), null)
                : json(Map.of(), name, Diagnostics.NOT_SERVING);
    }

    private String index() {
        return pages.stream()
                .map(page -> page.names().getFirst())
                .map(name -> "<a href=\"" + ROOT + "/" + name + "\">" + name + "</a><br/>\n")
                .collect(Collectors.joining());
    }

    private static String json(Map<String, ?> fields, String command, @Nullable String error) {
        var body = new LinkedHashMap<String, @Nullable Object>(fields);
        body.put("command", command);
        body.put("error", error);
        try {
            return Json.WRITER.writeValueAsString(body);
        } catch (JsonProcessingException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
