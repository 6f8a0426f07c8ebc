package dev.quorate.cli.migrate.live;

/**
 * One server of the ZooKeeper ensemble.
 *
 * @param id the N of its {@code server.N} line
 * @param host the name in that line, which its certificate and its Kerberos principal carry
 * @param clientPort its client port without TLS, or 0 if that is unknown
 */
public record SourceServer(long id, String host, int quorumPort, int electionPort, int clientPort, boolean voter) {
    @Override
    public String toString() {
        return "server " + id + " (" + host + ")";
    }
}
