package dev.quorate.cli.operate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members that a zoo.cfg lists, as the server's own parser reads them. */
final class MemberFile {
    private final Path path;
    private final List<ServerLine> lines;

    MemberFile(Path path) {
        this.path = path;
        try {
            lines = ConfigReview.servers(path);
        } catch (ConfigException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * A listed member.
     *
     * @param address the text after {@code server.N=}
     * @param committed its address in the configuration; null for a new member
     * @param moves whether the configuration has another host for it
     * @param closesPlaintext whether a TLS address replaces its published client address
     */
    record Wanted(
            int id,
            String address,
            boolean voter,
            @Nullable String committed,
            boolean moves,
            boolean closesPlaintext) {}

    /** Returns the members that the ensemble must have. A single member needs neither a line nor an address. */
    List<Wanted> resolve(List<MemberStatus.Member> current) {
        if (current.size() == 1) {
            var only = current.getFirst();
            if (lines.isEmpty()
                    || (only.address().isEmpty()
                            && lines.size() == 1
                            && lines.getFirst().number() == only.id())) {
                return List.of(new Wanted(only.id(), only.address(), true, only.address(), false, false));
            }
        }
        if (lines.stream().allMatch(ServerLine::observer)) {
            throw CliException.usage(path + " has no server.N line of a voter");
        }
        return lines.stream().map(line -> resolve(line, current)).toList();
    }

    private Wanted resolve(ServerLine written, List<MemberStatus.Member> current) {
        String committed = current.stream()
                .filter(member -> member.id() == written.number())
                .map(MemberStatus.Member::address)
                .findFirst()
                .orElse(null);
        ServerLine line = committed == null ? written : written.withWildcardFrom(committed);
        if (ServerLine.isWildcard(line.host())) {
            throw CliException.usage("Other members cannot connect to " + line.host()
                    + ": write the host name of server." + line.number() + " in a copy of " + path);
        }
        String hostPart = line.peerAddress().replaceFirst("\\d+$", "");
        boolean moves = committed != null && !committed.isEmpty() && !committed.startsWith(hostPart);
        return new Wanted(
                line.number(),
                line.text(),
                !line.observer(),
                committed,
                moves,
                line.tlsPort() != 0 && line.clientPort() == 0 && committed != null && committed.contains(";"));
    }
}
