package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;

/**
 * One server of the ZooKeeper ensemble.
 *
 * @param id the N of its {@code server.N} line
 * @param host the name in that line, which its certificate and its Kerberos principal carry
 * @param clientPort its client port without TLS, or 0 if that is unknown
 */
public record SourceServer(long id, String host, int quorumPort, int electionPort, int clientPort, boolean voter) {
    /**
     * Parses a {@code server.N} line.
     *
     * @param defaultClientPort for a line without one
     */
    public static SourceServer parse(String key, String value, int defaultClientPort) {
        try {
            // Of several addresses, any one reaches the server. ZooKeeper accepts tabs and a final semicolon.
            ServerLine line = ServerLine.parse(key, value.replaceAll("\\|[^;]*|\t|;+$", ""));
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

    @Override
    public String toString() {
        return "server " + id + " (" + host + ")";
    }
}
