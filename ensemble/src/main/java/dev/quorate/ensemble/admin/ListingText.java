package dev.quorate.ensemble.admin;

import dev.quorate.admin.ReplyText;
import dev.quorate.ensemble.member.MemberInspector.SessionExpiry;
import dev.quorate.ensemble.metrics.ConnectionStats;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Formats connections, sessions and paths as ZooKeeper's four-letter words do. zk-shell parses these lines. */
final class ListingText {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.US)
            .withZone(ZoneId.systemDefault());

    private ListingText() {}

    /** Lists one connection a line, followed by an empty line. */
    static String connections(List<ConnectionStats.Snapshot> connections, boolean withSessions) {
        var text = new StringBuilder();
        for (var connection : connections) {
            text.append(' ')
                    .append(connection.address())
                    .append(connection.reading() ? "[1]" : "[0]")
                    .append("(queued=")
                    .append(connection.outstanding())
                    .append(",recved=")
                    .append(connection.received())
                    .append(",sent=")
                    .append(connection.sent());
            if (withSessions && connection.sessionId() != 0) {
                appendSession(text, connection);
            }
            text.append(")\n");
        }
        return text.append('\n').toString();
    }

    private static void appendSession(StringBuilder text, ConnectionStats.Snapshot connection) {
        text.append(",sid=")
                .append(hex(connection.sessionId()))
                .append(",lop=")
                .append(connection.lastOperation())
                .append(",est=")
                .append(connection.establishedMs())
                .append(",to=")
                .append(connection.timeoutMs());
        if (connection.lastXid() >= 0) {
            text.append(",lcxid=").append(hex(connection.lastXid()));
        }
        text.append(",lzxid=")
                .append(hex(connection.lastZxid()))
                .append(",lresp=")
                .append(connection.lastReplyMs())
                .append(",llat=")
                .append(connection.lastLatencyMs())
                .append(",minlat=")
                .append(connection.minLatencyMs())
                .append(",avglat=")
                .append(connection.avgLatencyMs())
                .append(",maxlat=")
                .append(connection.maxLatencyMs());
    }

    /** @param isLeader only a leader knows when sessions expire; other members list their timeouts */
    static String dump(
            boolean isLeader,
            List<SessionExpiry> sessions,
            Map<Long, List<String>> ephemerals,
            List<ConnectionStats.Snapshot> connections) {
        var text = new StringBuilder("SessionTracker dump:\n");
        if (isLeader) {
            appendExpirySets(text.append("Session "), sessions, SessionExpiry::expiresMs, session -> hex(session.id()));
        } else {
            text.append("Global Sessions(").append(sessions.size()).append("):\n");
            sessions.forEach(session -> text.append(hex(session.id()))
                    .append('\t')
                    .append(session.timeoutMs())
                    .append("ms\n"));
        }
        text.append("ephemeral nodes dump:\nSessions with Ephemerals (")
                .append(ephemerals.size())
                .append("):\n");
        appendGroups(text, ephemerals, session -> hex(session) + ":", ListingText::oneLine);
        appendExpirySets(
                text.append("Connections dump:\nConnections "),
                connections,
                ConnectionStats.Snapshot::expiresMs,
                connection -> "ip: " + connection.address() + " sessionId: " + hex(connection.sessionId()));
        return text.toString();
    }

    static String watchesBySession(Map<Long, List<String>> watches) {
        return appendGroups(new StringBuilder(), watches, ListingText::hex, ListingText::oneLine)
                .append('\n')
                .toString();
    }

    static String watchesByPath(Map<String, List<Long>> watches) {
        return appendGroups(new StringBuilder(), watches, ListingText::oneLine, ListingText::hex)
                .append('\n')
                .toString();
    }

    private static <T> void appendExpirySets(
            StringBuilder text, List<T> elements, Function<T, Long> expiresMs, Function<T, String> line) {
        var sets = Diagnostics.byExpiry(elements, expiresMs);
        text.append("Sets (")
                .append(sets.size())
                .append(")/(")
                .append(elements.size())
                .append("):\n");
        sets.forEach((timeMs, set) -> {
            text.append(set.size())
                    .append(" expire at ")
                    .append(DATE.format(Instant.ofEpochMilli(timeMs)))
                    .append(":\n");
            set.forEach(element -> text.append('\t').append(line.apply(element)).append('\n'));
        });
    }

    private static <K, V> StringBuilder appendGroups(
            StringBuilder text, Map<K, List<V>> groups, Function<K, String> heading, Function<V, String> line) {
        groups.forEach((key, elements) -> {
            text.append(heading.apply(key)).append('\n');
            elements.forEach(
                    element -> text.append('\t').append(line.apply(element)).append('\n'));
        });
        return text;
    }

    /** Replaces control characters and escapes those that reorder text, so that a path cannot forge a line or a name. */
    static String oneLine(String path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) < ' ' || path.charAt(i) > '~') {
                return escape(path);
            }
        }
        return path;
    }

    private static String escape(String path) {
        var text = new StringBuilder(path.length());
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (ReplyText.isBidiOrSeparator(c)) {
                text.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                text.append(Character.isISOControl(c) ? '?' : c);
            }
        }
        return text.toString();
    }

    private static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }
}
