package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The configuration of the ZooKeeper ensemble that is migrated: its servers, its quorums, and their TLS and SASL. */
public record Source(List<SourceServer> servers, Quorums quorums, QuorumSecurity security) {
    private static final String SERVER_PREFIX = "server.";
    private static final int MIN_VOTERS = 3;

    /** An ensemble with majority quorums. */
    public Source(List<SourceServer> servers, QuorumSecurity security) {
        this(servers, Quorums.of(servers, Map.of()), security);
    }

    /** Reads the zoo.cfg of one of the servers. */
    public static Source read(Path zooCfg) {
        return of(lines(zooCfg), null);
    }

    /** For plain hosts, where the ensemble must have at least three voters and majority quorums. */
    static Source of(Map<String, String> lines, @Nullable Path jaasFile) {
        if (lines.keySet().stream().anyMatch(key -> key.startsWith("quorate."))) {
            throw CliException.usage("The configuration has quorate.* keys, so it is a member's. Name the zoo.cfg of a"
                    + " ZooKeeper server");
        }
        for (String key : lines.keySet()) {
            if (key.matches("(group|weight)\\..*|oraclePath")) {
                throw CliException.usage(
                        "A live migration needs majority quorums, but ZooKeeper has " + key + ". Use 'quorate import'");
            }
        }
        var source = new Source(servers(lines), QuorumSecurity.of(lines, jaasFile));
        if (source.servers.isEmpty()) {
            throw CliException.usage(
                    "The configuration has no server.N lines. For a standalone server, use 'quorate import'");
        }
        if (source.voters().size() < MIN_VOTERS) {
            throw CliException.usage("A live migration needs a ZooKeeper ensemble of at least three voters, and this"
                    + " one has " + source.voters().size() + ". Use 'quorate import'");
        }
        return source;
    }

    static Map<String, String> lines(Path zooCfg) {
        try {
            return ConfigReview.lines(zooCfg);
        } catch (ConfigException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns 0 unless the key has a valid port. */
    static int port(Map<String, String> lines, String key) {
        String text = lines.getOrDefault(key, "");
        return text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= 65_535 ? Integer.parseInt(text) : 0;
    }

    private static List<SourceServer> servers(Map<String, String> lines) {
        int clientPort = port(lines, "clientPort");
        var servers = new ArrayList<SourceServer>();
        lines.forEach((key, value) -> {
            if (key.startsWith(SERVER_PREFIX)) {
                servers.add(SourceServer.parse(key, value, clientPort));
            }
        });
        servers.sort(Comparator.comparingLong(SourceServer::id));
        // Several servers on one host cannot all have this file's clientPort.
        Map<String, Long> sharers =
                servers.stream().collect(Collectors.groupingBy(each -> address(each, lines), Collectors.counting()));
        return servers.stream()
                .map(each -> sharers.getOrDefault(address(each, lines), 0L) > 1 ? each.withoutClientPort() : each)
                .toList();
    }

    private static String address(SourceServer server, Map<String, String> lines) {
        return server.clientHost(lines.get(SERVER_PREFIX + server.id())) + ":" + server.clientPort();
    }

    List<SourceServer> voters() {
        return servers.stream().filter(SourceServer::voter).toList();
    }

    /** Returns the size of a majority, which is a quorum on plain hosts. */
    int quorum() {
        return voters().size() / 2 + 1;
    }

    /** Fails unless the leader's configuration has the same voters, because the cut-over counts on them. */
    void requireSameVoters(String leadersConfiguration) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(leadersConfiguration));
        var lines = new HashMap<String, String>();
        properties.stringPropertyNames().forEach(key -> lines.put(key, properties.getProperty(key)));
        requireSameVoters(lines);
    }

    void requireSameVoters(Map<String, String> lines) {
        List<Long> actual = voterIds(servers(lines));
        if (!actual.equals(voterIds(servers))) {
            throw CliException.usage("ZooKeeper's leader has the voters " + actual
                    + ", but the given configuration has " + voterIds(servers));
        }
        Quorums weights = Quorums.of(servers, lines);
        if (!weights.equals(quorums)) {
            throw CliException.usage("ZooKeeper's leader has the groups and weights " + weights.groups()
                    + ", but the given configuration has " + quorums.groups());
        }
    }

    private static List<Long> voterIds(List<SourceServer> servers) {
        return servers.stream()
                .filter(SourceServer::voter)
                .map(SourceServer::id)
                .sorted()
                .toList();
    }
}
