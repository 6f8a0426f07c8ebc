package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Parses a reconfig request and computes the member list that it asks for. The result depends only on the request and
 * the current configuration.
 */
public final class ReconfigParser {
    /** A new id makes all lower ids unusable, so the gap is limited to keep a typo from exhausting them. */
    private static final int MAX_IDS_SKIPPED = 1_000_000;

    private ReconfigParser() {}

    /**
     * Returns the requested members, without incarnations.
     *
     * @throws InvalidServerLineException with the reason, if the request is invalid
     */
    public static List<ConfigMember> requestedMembers(Command.Reconfig reconfig, Configuration configuration)
            throws InvalidServerLineException {
        List<ConfigMember> requested = new ArrayList<>();
        List<ServerLine> lines = lines(reconfig, configuration);
        if (SharedLoopback.occursIn(lines)) {
            throw new InvalidServerLineException("two members have the same client address: each needs its own");
        }
        for (ServerLine line : lines) {
            if (configuration.member(line.id()) == null) {
                checkNewId(line.id(), configuration.highestId());
            }
            requested.add(new ConfigMember(line.id(), 0, !line.observer(), line.text()));
        }
        return requested;
    }

    private static void checkNewId(int id, int highestId) throws InvalidServerLineException {
        if (id <= highestId) {
            throw new InvalidServerLineException(ServerLine.key(id) + " cannot join: a new id must exceed " + highestId
                    + ". To add a removed server again, start it with an empty data directory as "
                    + ServerLine.key(highestId + 1));
        }
        if (id - highestId > MAX_IDS_SKIPPED) {
            throw new InvalidServerLineException(ServerLine.key(id) + " cannot join: a new id must exceed " + highestId
                    + ", the highest id ever assigned, by 1 to " + MAX_IDS_SKIPPED);
        }
    }

    static List<ServerLine> lines(Command.Reconfig reconfig, Configuration configuration)
            throws InvalidServerLineException {
        return lines(reconfig, configuration, Set.of());
    }

    /** @param tlsOnly the ids of the members that may join without a client port */
    static List<ServerLine> lines(Command.Reconfig reconfig, Configuration configuration, Set<Integer> tlsOnly)
            throws InvalidServerLineException {
        // A connection to a wildcard address reaches the local host, which is right only if all members run there.
        boolean wildcardIsLoopback = configuration.level() >= FeatureLevel.TWO
                && configuration.members().stream().allMatch(ReconfigParser::isOnLoopback);
        String newMembers = reconfig.newMembers();
        if (newMembers != null) {
            return ServerLines.parseAll(newMembers, wildcardIsLoopback);
        }
        List<ServerLine> current = new ArrayList<>();
        for (ConfigMember member : configuration.members()) {
            current.add(ServerLine.parse(member.id(), member.address()));
        }
        return ServerLines.applyChanges(current, reconfig.joining(), reconfig.leaving(), wildcardIsLoopback, tlsOnly);
    }

    private static boolean isOnLoopback(ConfigMember member) {
        try {
            return ServerLine.parse(member.id(), member.address()).isLoopback();
        } catch (InvalidServerLineException noAddress) {
            return false;
        }
    }
}
