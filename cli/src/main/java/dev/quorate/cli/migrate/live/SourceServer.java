package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One server of the ZooKeeper ensemble.
 *
 * @param id the N of its {@code server.N} line
 * @param host the name in that line, which its certificate and its Kerberos principal carry
 * @param clientPort its client port without TLS, or 0 if that is unknown
 */
public record SourceServer(long id, String host, int quorumPort, int electionPort, int clientPort, boolean voter) {
    private static final Pattern OBSERVER = Pattern.compile(":observer($|[|;])", Pattern.CASE_INSENSITIVE);

    /**
     * Parses a {@code server.N} line.
     *
     * @param defaultClientPort for a line without one
     */
    public static SourceServer parse(String key, String value, int defaultClientPort) {
        try {
            ServerLine line = parseLine(key, value);
            return new SourceServer(
                    line.number(),
                    line.host(),
                    line.peerPort(),
                    line.electionPort(),
                    line.clientPort() == 0 ? defaultClientPort : line.clientPort(),
                    !line.observer());
        } catch (InvalidServerLineException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the TLS port in a {@code server.N} line that {@link #parse} accepts, or 0 if it has none. */
    public static int tlsPort(String key, String value) {
        try {
            return parseLine(key, value).tlsPort();
        } catch (InvalidServerLineException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Of several addresses, the first reaches the server, and any may carry its role. */
    private static ServerLine parseLine(String key, String value) throws InvalidServerLineException {
        String text = value.replaceAll("\\s", "").replaceFirst(";+$", ""); // as ZooKeeper accepts it
        ServerLine first = ServerLine.parse(key, text.replaceFirst("\\|[^;]*", ""));
        return first.withVote(!OBSERVER.matcher(text).find());
    }

    /** Returns the host at which clients find this server, whose {@code server.N} line has this value. */
    String clientHost(@Nullable String value) {
        try {
            String own = value == null ? "" : parseLine("server." + id, value).clientHost();
            return own.isEmpty() ? host : own;
        } catch (InvalidServerLineException e) {
            throw new IllegalArgumentException(e);
        }
    }

    SourceServer withoutClientPort() {
        return new SourceServer(id, host, quorumPort, electionPort, 0, voter);
    }

    static String names(List<SourceServer> servers) {
        return servers.stream().map(SourceServer::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return "server " + id + " (" + host + ")";
    }
}
