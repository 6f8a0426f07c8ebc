package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.HashSet;
import java.util.List;

/**
 * Lets members on different hosts have the same loopback client address, such as Strimzi's {@code 127.0.0.1:12181}.
 *
 * <p>A logged reconfig fails if two addresses are equal. So the origin appends
 * {@code .member-N.localhost} to these hosts, and the leader removes it from the configuration that it proposes.
 */
public final class SharedLoopback {
    private SharedLoopback() {}

    /** Returns whether two addresses are equal. In a list from {@link ServerLines}, they are loopback addresses. */
    static boolean occursIn(List<ServerLine> lines) {
        var addresses = new HashSet<String>();
        return !lines.stream()
                .allMatch(line -> addresses.add(line.peerAddress())
                        && (line.clientPort() == 0 || addresses.add(line.clientAddress())));
    }

    /** Returns the request to log, which is the given one unless its result would share an address. */
    static Command.Reconfig mark(Command.Reconfig request, Configuration current) {
        List<ServerLine> lines;
        try {
            lines = ReconfigParser.lines(request, current);
        } catch (InvalidServerLineException refusedWhenApplied) {
            return request;
        }
        // The complete list that replaces an incremental request is right only for the version that it comes from.
        long fromVersion = request.newMembers() == null ? current.version() : request.fromVersion();
        if (!occursIn(lines)
                || (request.fromVersion() != Command.ANY_VERSION && request.fromVersion() != fromVersion)) {
            return request;
        }
        var marked = lines.stream()
                .map(line -> ServerLine.isLoopback(line.clientHost())
                        ? line.withClientHost(line.clientHost() + suffix(line.id()))
                        : line)
                .toList();
        return new Command.Reconfig("", "", ServerLines.text(marked), fromVersion);
    }

    /** Returns a member of an accepted request with the address that was asked for. */
    public static ConfigMember unmark(ConfigMember member) {
        String address = member.address();
        int clientAt = address.indexOf(';') + 1;
        String client = address.substring(clientAt).replace(suffix(member.id()), "");
        return clientAt == 0
                ? member
                : new ConfigMember(
                        member.id(), member.incarnation(), member.voter(), address.substring(0, clientAt) + client);
    }

    private static String suffix(int id) {
        return ".member-" + MemberIds.number(id) + ".localhost";
    }
}
