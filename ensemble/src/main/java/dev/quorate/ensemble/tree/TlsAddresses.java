package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Removes the TLS addresses of ZooKeeper 3.10 from the lines of a reconfig before its origin submits it. The replicated
 * configuration has no TLS addresses: each member takes its own from its configuration file.
 */
public final class TlsAddresses {
    private TlsAddresses() {}

    /**
     * Returns the request to log, which is the given one unless it has a TLS address.
     *
     * @throws InvalidServerLineException if a line is invalid, or if a plaintext port would stay in place of a TLS port
     */
    public static Command.Reconfig remove(Command.Reconfig request, Configuration current)
            throws InvalidServerLineException {
        String all = request.newMembers();
        var secured = new ArrayList<ServerLine>();
        String list = ServerLines.removeTlsAddresses(
                all == null ? Objects.requireNonNullElse(request.joining(), "") : all, secured);
        if (secured.isEmpty()) {
            return request;
        }
        var tlsOnly = new HashSet<Integer>();
        for (ServerLine line : secured) {
            checkNoPlaintextRemains(line, current.member(line.id()), all == null);
            if (line.clientPort() == 0) {
                tlsOnly.add(line.id());
            }
        }
        long version = request.fromVersion();
        if (all != null) {
            return new Command.Reconfig(request.joining(), request.leaving(), list, version);
        }
        var incremental = new Command.Reconfig(list, request.leaving(), null, version);
        if (tlsOnly.isEmpty() || (version != Command.ANY_VERSION && version != current.version())) {
            return incremental;
        }
        // Only a complete list may have a line without a client port. It is right only for the version it comes from.
        String complete = ServerLines.text(ReconfigParser.lines(incremental, current, tlsOnly));
        return new Command.Reconfig("", "", complete, current.version());
    }

    /**
     * A reconfig can move a member's plaintext port, but cannot close it. That port may also come from the member's own
     * file, so only a complete list, which must repeat every line, may have such a line for a present member.
     */
    private static void checkNoPlaintextRemains(ServerLine line, @Nullable ConfigMember member, boolean incremental)
            throws InvalidServerLineException {
        if (line.clientPort() == 0
                && member != null
                && (incremental || member.address().contains(";"))) {
            throw new InvalidServerLineException(ServerLine.key(line.id()) + " has only a TLS address, but a reconfig"
                    + " cannot close its client port. Restart the member with that line in its configuration file,"
                    + " then send a complete list in which it has no client address");
        }
    }
}
