package dev.quorate.ensemble.tree.model;

import dev.quorate.ensemble.zab.MemberIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A member's address in ZooKeeper's format: {@code
 * server.N=host:peerPort:electionPort[:role][;[clientHost:]clientPort][;[tlsHost:]tlsPort]}. Host names are never
 * resolved here, so a line means the same on every member at any time.
 *
 * @param id the member id for N, see {@link MemberIds}
 * @param host the host at which other members reach it; an IPv6 address has no brackets
 * @param electionPort stored but unused, because elections use the peer port
 * @param observer true if the member has no vote
 * @param clientHost the bind address of the client port; empty if it is a wildcard or not specified
 * @param clientPort 0 if not specified
 * @param tlsHost the bind address of the secure client port; empty if it is a wildcard or not specified
 * @param tlsPort 0 if not specified. The TLS address is never replicated, so {@link #text} omits it
 */
public record ServerLine(
        int id,
        String host,
        int peerPort,
        int electionPort,
        boolean observer,
        String clientHost,
        int clientPort,
        String tlsHost,
        int tlsPort) {
    private static final int MAX_HOST_LENGTH = 255;
    private static final String FORM =
            "host:peerPort:electionPort[:participant|:observer][;[clientHost:]clientPort][;[tlsHost:]tlsPort]";

    /**
     * Parses one line.
     *
     * @param key the text before the equals sign; the member id is the part after its last dot, or all of it
     * @throws InvalidServerLineException if the line is invalid
     */
    public static ServerLine parse(String key, String value) throws InvalidServerLineException {
        int id = id(key.substring(key.lastIndexOf('.') + 1));
        String text = value.replace(" ", "");
        if (text.indexOf('|') >= 0) {
            throw new InvalidServerLineException(
                    key + "=" + value + ": several addresses for one member are not supported, name one");
        }
        String[] addresses = text.split(";", -1);
        List<String> server = parts(addresses[0]);
        boolean hasTls = addresses.length == 3;
        boolean hasClient = addresses.length == 2 || (hasTls && !addresses[1].isEmpty());
        List<String> client = hasClient ? parts(addresses[1]) : List.of();
        List<String> tls = hasTls ? parts(addresses[2]) : List.of();
        if (server.size() < 3
                || server.size() > 4
                || client.size() > 2
                || addresses.length > 3
                || text.endsWith(";")
                || (hasTls && tls.size() != 1 && (tls.size() != 2 || !isHost(tls.getFirst())))
                || !isHost(server.getFirst())
                || (client.size() == 2 && !isHost(client.getFirst()))) {
            throw new InvalidServerLineException(key + "=" + value + " is not understood: write " + FORM);
        }
        int peerPort = port(key, server.get(1));
        int electionPort = port(key, server.get(2));
        if (peerPort == electionPort) {
            throw new InvalidServerLineException(
                    key + "=" + value + ": the peer port and the election port must be different");
        }
        boolean observer = server.size() == 4 && isObserver(key, value, server.get(3));
        return new ServerLine(
                id,
                server.getFirst(),
                peerPort,
                electionPort,
                observer,
                bindHost(client),
                client.isEmpty() ? 0 : port(key, client.getLast()),
                bindHost(tls),
                tls.isEmpty() ? 0 : port(key, tls.getLast()));
    }

    private static String bindHost(List<String> address) {
        return address.size() == 2 && !isWildcard(address.getFirst()) ? address.getFirst() : "";
    }

    /** Parses the address of the member with this id. */
    public static ServerLine parse(int id, String value) throws InvalidServerLineException {
        return parse(key(id), value);
    }

    /** Returns the N of {@code server.N}. */
    public int number() {
        return MemberIds.number(id);
    }

    /**
     * Parses a line of a ZooKeeper configuration, which may also have tabs, a final semicolon, and several addresses
     * separated by {@code |}. The first address is kept. As in ZooKeeper, any of them may carry the role.
     *
     * @throws InvalidServerLineException if an address is invalid, or two have different roles
     */
    public static ServerLine parseFirstAddress(String key, String value) throws InvalidServerLineException {
        String text = value.replace("\t", "").replaceFirst("[; ]+$", "");
        int semicolon = text.indexOf(';');
        String client = semicolon < 0 ? "" : text.substring(semicolon);
        String[] addresses = text.substring(0, text.length() - client.length()).split("\\|", -1);
        ServerLine line = parse(key, addresses[0] + client);
        boolean hasRole = false;
        for (String address : addresses) {
            if (address.isBlank()) {
                continue;
            }
            boolean observer = parse(key, address).observer();
            if (parts(address.replace(" ", "")).size() == 4) {
                if (hasRole && observer != line.observer) {
                    throw new InvalidServerLineException(
                            key + "=" + value + ": its addresses have different roles: keep one");
                }
                hasRole = true;
                line = line.withVote(!observer);
            }
        }
        return line;
    }

    /** Returns {@code server.N} for a member id. */
    public static String key(int id) {
        return "server." + MemberIds.number(id);
    }

    /** Returns a copy as a voter or as an observer. */
    public ServerLine withVote(boolean vote) {
        return new ServerLine(id, host, peerPort, electionPort, !vote, clientHost, clientPort, tlsHost, tlsPort);
    }

    /** Returns a copy for another member. */
    public ServerLine withId(int other) {
        return new ServerLine(other, host, peerPort, electionPort, observer, clientHost, clientPort, tlsHost, tlsPort);
    }

    /** Replaces a wildcard host by the host in the member's committed address, unless that is empty or invalid. */
    public ServerLine withWildcardFrom(String committed) {
        try {
            return isWildcard(host) ? withHost(parse(id, committed).host()) : this;
        } catch (InvalidServerLineException noAddress) {
            return this;
        }
    }

    /** Returns a copy with another host. The client address follows, unless it has its own host. */
    public ServerLine withHost(String other) {
        return new ServerLine(id, other, peerPort, electionPort, observer, clientHost, clientPort, tlsHost, tlsPort);
    }

    /** Returns a copy with another host for the client port. */
    public ServerLine withClientHost(String other) {
        return new ServerLine(id, host, peerPort, electionPort, observer, other, clientPort, tlsHost, tlsPort);
    }

    /** Returns the text after {@code server.N=}, with a client address that clients can connect to. */
    public String text() {
        String client = clientAddress();
        return peerText() + (client.isEmpty() ? "" : ";" + client);
    }

    /** Returns {@link #text} without the client address. */
    public String peerText() {
        return bracketed(host) + ":" + peerPort + ":" + electionPort + (observer ? ":observer" : ":participant");
    }

    /** Returns the {@code host:port} that other members connect to. */
    public String peerAddress() {
        return address(host, peerPort);
    }

    /** Returns the {@code host:port} that clients connect to, or an empty string if the line has no client port. */
    public String clientAddress() {
        return clientPort == 0 ? "" : address(clientHost.isEmpty() ? host : clientHost, clientPort);
    }

    /** Returns true if the member's host is a loopback address. */
    public boolean isLoopback() {
        return isLoopback(host);
    }

    /** Returns true if the host is literally a loopback name or address. It is not resolved. */
    public static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.matches("127(\\.\\d{1,3}){3}");
    }

    /** Formats {@code host:port}, with an IPv6 address in brackets. */
    public static String address(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    private static String bracketed(String host) {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    private static int id(String text) throws InvalidServerLineException {
        int number = number(text, 10);
        if (number < 0) {
            throw new InvalidServerLineException(
                    "\"" + text + "\" is not a member's number: write one from 0 to " + Integer.MAX_VALUE);
        }
        return MemberIds.fromNumber(number);
    }

    /** Parses the id of a member to remove. */
    static int leavingId(String text) throws InvalidServerLineException {
        return id(text);
    }

    private static int port(String key, String text) throws InvalidServerLineException {
        int port = number(text, 5);
        if (port < 1 || port > 65_535) {
            throw new InvalidServerLineException(key + ": port " + text + " is not between 1 and 65535");
        }
        return port;
    }

    /** Parses a decimal number. Returns -1 if it is invalid or too large. */
    private static int number(String text, int maxDigits) {
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = number * 10 + digit;
            if (i >= maxDigits || number > Integer.MAX_VALUE) {
                return -1;
            }
        }
        return text.isEmpty() ? -1 : (int) number;
    }

    private static boolean isObserver(String key, String value, String role) throws InvalidServerLineException {
        return switch (role.toLowerCase(Locale.ROOT)) {
            case "observer" -> true;
            case "participant" -> false;
            default ->
                throw new InvalidServerLineException(
                        key + "=" + value + ": the role \"" + role + "\" is neither participant nor observer");
        };
    }

    /** Splits at colons. A bracketed first part may contain colons, and is returned without its brackets. */
    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        int from = 0;
        if (text.startsWith("[")) {
            int end = text.indexOf("]:");
            if (end < 0) {
                return List.of();
            }
            parts.add(text.substring(1, end));
            from = end + 2;
        }
        for (int colon = text.indexOf(':', from); colon >= 0; colon = text.indexOf(':', from)) {
            parts.add(text.substring(from, colon));
            from = colon + 1;
        }
        parts.add(text.substring(from));
        return parts;
    }

    private static boolean isHost(String host) {
        boolean address = host.indexOf(':') >= 0;
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            boolean fits = (c >= '0' && c <= '9')
                    || (c >= 'a' && c <= 'z')
                    || (c >= 'A' && c <= 'Z')
                    || c == '.'
                    || c == '-'
                    || c == '_'
                    || (address && (c == ':' || c == '%'));
            if (!fits) {
                return false;
            }
        }
        return !host.isEmpty() && host.length() <= MAX_HOST_LENGTH;
    }

    /**
     * Returns true for a wildcard address such as {@code 0.0.0.0}, which a server can bind but a peer cannot connect
     * to.
     */
    public static boolean isWildcard(String host) {
        return !host.isEmpty() && host.matches("[0.:]+");
    }
}
