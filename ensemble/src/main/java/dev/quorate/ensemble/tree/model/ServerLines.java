package dev.quorate.ensemble.tree.model;

import dev.quorate.ensemble.zab.MemberIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Parses and validates the member lists of a {@code reconfig} request, in the complete and the incremental form. */
public final class ServerLines {
    /** The limit keeps peer messages within their size, even during a change that replaces every member. */
    public static final int MAX_MEMBERS = 500;

    private ServerLines() {}

    /**
     * Parses a complete list of {@code server.N=...} lines, separated by commas or line breaks. A {@code version=...}
     * line is ignored, so that the content of {@code /zookeeper/config} is valid input.
     *
     * @return the members, sorted by id
     * @throws InvalidServerLineException if the list is invalid
     */
    public static List<ServerLine> parseAll(String newMembers) throws InvalidServerLineException {
        return parseAll(newMembers, false);
    }

    /** Parses a complete list. If {@code wildcardIsLoopback}, a wildcard host becomes the loopback address. */
    public static List<ServerLine> parseAll(String newMembers, boolean wildcardIsLoopback)
            throws InvalidServerLineException {
        TreeMap<Integer, ServerLine> members = new TreeMap<>();
        for (String line : split(newMembers.replace('\r', ',').replace('\n', ','))) {
            int equals = line.indexOf('=');
            String key = equals < 0 ? line : line.substring(0, equals).strip();
            if (equals < 0 || !(key.startsWith("server.") || key.equals("version"))) {
                throw new InvalidServerLineException(line + " is not understood: write server.N=... for each member");
            }
            if (key.startsWith("server.")) {
                ServerLine member = parseReachable(key, line.substring(equals + 1), wildcardIsLoopback);
                if (members.put(member.id(), member) != null) {
                    throw new InvalidServerLineException(ServerLine.key(member.id()) + " is listed twice");
                }
            }
        }
        return validate(List.copyOf(members.values()));
    }

    /**
     * Applies an incremental change. A joining member with an existing id replaces that member, which is how a role or
     * an address is changed.
     *
     * @param joining comma-separated {@code server.N=...} lines with a client port; null for none
     * @param leaving comma-separated ids; null for none. Unknown ids are ignored
     * @return the members, sorted by id
     * @throws InvalidServerLineException if a list or the result is invalid
     */
    public static List<ServerLine> applyChanges(
            List<ServerLine> present, @Nullable String joining, @Nullable String leaving)
            throws InvalidServerLineException {
        return applyChanges(present, joining, leaving, false);
    }

    /** Applies an incremental change. If {@code wildcardIsLoopback}, a wildcard host becomes the loopback address. */
    public static List<ServerLine> applyChanges(
            List<ServerLine> present, @Nullable String joining, @Nullable String leaving, boolean wildcardIsLoopback)
            throws InvalidServerLineException {
        return applyChanges(present, joining, leaving, wildcardIsLoopback, Set.of());
    }

    /** @param tlsOnly the ids of the members that may join without a client port */
    public static List<ServerLine> applyChanges(
            List<ServerLine> present,
            @Nullable String joining,
            @Nullable String leaving,
            boolean wildcardIsLoopback,
            Set<Integer> tlsOnly)
            throws InvalidServerLineException {
        TreeMap<Integer, ServerLine> members = new TreeMap<>();
        for (ServerLine member : present) {
            members.put(member.id(), member);
        }
        for (String id : split(leaving == null ? "" : leaving)) {
            int leavingId = ServerLine.leavingId(id);
            // Releases that do not support server.0 reject this request, and all members must decide alike.
            if (members.remove(leavingId) == null && leavingId == MemberIds.SERVER_ZERO) {
                throw new InvalidServerLineException("server.0 is not a member");
            }
        }
        for (String line : split(joining == null ? "" : joining)) {
            int equals = line.indexOf('=');
            if (equals < 0) {
                throw new InvalidServerLineException(
                        line + " is not understood: write server.N=... for each member that joins");
            }
            ServerLine member =
                    parseReachable(line.substring(0, equals).strip(), line.substring(equals + 1), wildcardIsLoopback);
            if (member.clientPort() == 0 && !tlsOnly.contains(member.id())) {
                throw new InvalidServerLineException(line + " has no client port: add ;clientPort");
            }
            members.put(member.id(), member);
        }
        return validate(List.copyOf(members.values()));
    }

    /** Returns a list of {@code server.N=...} lines without their TLS addresses. */
    public static String removeTlsAddresses(String list) throws InvalidServerLineException {
        return removeTlsAddresses(list, new ArrayList<>());
    }

    /** @param secured receives the lines that have a TLS address */
    public static String removeTlsAddresses(String list, List<ServerLine> secured) throws InvalidServerLineException {
        var items = new ArrayList<String>();
        for (String item : list.split("[,\r\n]", -1)) {
            String text = item.strip();
            int equals = text.indexOf('=');
            if (equals < 0 || text.indexOf(';') == text.lastIndexOf(';')) {
                items.add(text);
                continue;
            }
            String key = text.substring(0, equals).strip();
            ServerLine line = ServerLine.parse(key, text.substring(equals + 1));
            if (line.clientPort() == line.tlsPort()) {
                throw new InvalidServerLineException(text + ": the client port and the TLS port must be different");
            }
            secured.add(line);
            items.add(text.substring(0, line.clientPort() == 0 ? text.indexOf(';') : text.lastIndexOf(';')));
        }
        return String.join(",", items);
    }

    /** Formats the lines as in {@code /zookeeper/config}, each with a line break, and without {@code version=}. */
    public static String text(List<ServerLine> members) {
        StringBuilder text = new StringBuilder();
        for (ServerLine member : members) {
            text.append(ServerLine.key(member.id()))
                    .append('=')
                    .append(member.text())
                    .append('\n');
        }
        return text.toString();
    }

    private static ServerLine parseReachable(String key, String value, boolean wildcardIsLoopback)
            throws InvalidServerLineException {
        ServerLine member = ServerLine.parse(key, value);
        if (member.tlsPort() != 0) {
            // Releases up to 0.4.0 reject a logged request with a TLS address, and all members must decide alike.
            throw new InvalidServerLineException(key + "=" + value + " is not understood: remove the TLS address");
        }
        if (ServerLine.isWildcard(member.host())) {
            if (wildcardIsLoopback) {
                return member.withHost(member.host().contains(":") ? "::1" : "127.0.0.1");
            }
            throw new InvalidServerLineException(key + "=" + value + ": other members cannot connect to "
                    + member.host() + ": write its host name. A member listens on all of its addresses anyway");
        }
        return member;
    }

    private static List<ServerLine> validate(List<ServerLine> members) throws InvalidServerLineException {
        if (members.size() > MAX_MEMBERS) {
            throw new InvalidServerLineException(
                    members.size() + " members are too many: an ensemble has " + MAX_MEMBERS + " at most");
        }
        TreeSet<String> addresses = new TreeSet<>();
        boolean voter = false;
        for (ServerLine member : members) {
            voter |= !member.observer();
            // Each host has its own loopback interface.
            boolean local = ServerLine.isLoopback(member.clientHost()) && !member.isLoopback();
            String client = (local ? member.host() + " " : "") + member.clientAddress();
            boolean unique = addresses.add(member.peerAddress()) && (member.clientPort() == 0 || addresses.add(client));
            if (!unique) {
                throw new InvalidServerLineException(ServerLine.key(member.id()) + "=" + member.text()
                        + " has the address of another member: each needs its own");
            }
        }
        if (!voter) {
            throw new InvalidServerLineException("no participant would be left: an ensemble needs at least one");
        }
        return members;
    }

    private static List<String> split(String list) {
        List<String> items = new ArrayList<>();
        for (String item : list.split(",")) {
            if (!item.isBlank()) {
                items.add(item.strip());
            }
        }
        return items;
    }
}
