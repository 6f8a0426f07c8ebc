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
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Formats connections, sessions and paths as ZooKeeper's four-letter words do. zk-shell parses these lines. */
final class ListingText {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.US)
            .withZone(ZoneId.systemDefault());

    private static final int BYTES_PER_ELEMENT = 40;

    private ListingText() {}

    /** Lists one connection a line, followed by an empty line. */
    static String connections(List<ConnectionStats.Snapshot> connections, boolean withSessions) {
        var text = new StringBuilder();
        for (var connection : connections) {
            text.append(' ')
                    .append(connection.addressText())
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
        appendHex(text.append(",sid="), connection.sessionId())
                .append(",lop=")
                .append(connection.lastOperation())
                .append(",est=")
                .append(connection.establishedMs())
                .append(",to=")
                .append(connection.timeoutMs());
        if (connection.lastXid() >= 0) {
            appendHex(text.append(",lcxid="), connection.lastXid());
        }
        appendHex(text.append(",lzxid="), connection.lastZxid())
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
        var text = new StringBuilder(BYTES_PER_ELEMENT * (sessions.size() + ephemerals.size() + connections.size()))
                .append("SessionTracker dump:\n");
        if (isLeader) {
            appendExpirySets(
                    text.append("Session "),
                    sessions,
                    SessionExpiry::expiresMs,
                    session -> appendHex(text, session.id()));
        } else {
            text.append("Global Sessions(").append(sessions.size()).append("):\n");
            sessions.forEach(session -> appendHex(text, session.id())
                    .append('\t')
                    .append(session.timeoutMs())
                    .append("ms\n"));
        }
        text.append("ephemeral nodes dump:\nSessions with Ephemerals (")
                .append(ephemerals.size())
                .append("):\n");
        appendGroups(
                text, ephemerals, session -> appendHex(text, session).append(':'), path -> text.append(oneLine(path)));
        appendExpirySets(
                text.append("Connections dump:\nConnections "),
                connections,
                ConnectionStats.Snapshot::expiresMs,
                connection -> appendHex(
                        text.append("ip: ").append(connection.addressText()).append(" sessionId: "),
                        connection.sessionId()));
        return text.toString();
    }

    static String watchesBySession(Map<Long, List<String>> watches) {
        var text = new StringBuilder();
        return appendGroups(text, watches, session -> appendHex(text, session), path -> text.append(oneLine(path)))
                .append('\n')
                .toString();
    }

    static String watchesByPath(Map<String, List<Long>> watches) {
        var text = new StringBuilder();
        return appendGroups(text, watches, path -> text.append(oneLine(path)), session -> appendHex(text, session))
                .append('\n')
                .toString();
    }

    private static <T> void appendExpirySets(
            StringBuilder text, List<T> elements, ToLongFunction<T> expiresMs, Consumer<T> appendLine) {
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
            appendLines(text, set, appendLine);
        });
    }

    private static <T> void appendLines(StringBuilder text, List<T> elements, Consumer<T> appendLine) {
        for (T element : elements) {
            text.append('\t');
            appendLine.accept(element);
            text.append('\n');
        }
    }

    private static <K, V> StringBuilder appendGroups(
            StringBuilder text, Map<K, List<V>> groups, Consumer<K> appendHeading, Consumer<V> appendLine) {
        groups.forEach((key, elements) -> {
            appendHeading.accept(key);
            appendLines(text.append('\n'), elements, appendLine);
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

    private static StringBuilder appendHex(StringBuilder text, long value) {
        return text.append("0x").append(Long.toHexString(value));
    }
}
