package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * Lets servers join a member that has started alone under a higher id than theirs, such as 1 and 2 beside member 3.
 *
 * <p>A logged reconfig fails unless its new ids exceed all earlier ones, but every release accepts any configuration
 * that a leader proposes. So the request carries such a server under a spare id, with {@code .id-N.invalid} after its
 * host, and the leader undoes both.
 */
public final class LowerIds {
    private static final String MARK = "\\.id-(\\d{1,9})\\.invalid";

    private LowerIds() {}

    /** Returns the lines to log for a complete list of members. They are right only for this configuration. */
    public static List<ServerLine> mark(List<ServerLine> lines, Configuration current) {
        int spareId = lines.stream().mapToInt(ServerLine::id).reduce(current.highestId(), Math::max);
        var marked = new ArrayList<ServerLine>();
        for (ServerLine line : lines) {
            marked.add(
                    isUnassigned(line.id(), current)
                            ? line.withId(++spareId).withHost(line.host() + ".id-" + line.number() + ".invalid")
                            : line);
        }
        return marked;
    }

    /** Returns the members of an accepted request with the ids and hosts that were asked for. */
    public static List<ConfigMember> unmark(List<ConfigMember> accepted, Configuration current) {
        var taken = new HashSet<Integer>();
        var members = new ArrayList<ConfigMember>();
        for (ConfigMember member : accepted) {
            String address = member.address().replaceAll(MARK, "");
            int id = address.equals(member.address())
                    ? member.id()
                    : MemberIds.fromNumber(Integer.parseInt(member.address().replaceFirst(".*" + MARK + ".*", "$1")));
            // A client may have written such a host itself, and the result must still be a valid configuration.
            members.add(
                    isUnassigned(id, current) && isValid(id, address) && taken.add(id)
                            ? new ConfigMember(id, member.incarnation(), member.voter(), address)
                            : member);
        }
        return members;
    }

    private static boolean isUnassigned(int id, Configuration current) {
        return current.hasAlwaysBeenAlone() && current.hasRemoved(id);
    }

    private static boolean isValid(int id, String address) {
        try {
            return !ServerLine.isWildcard(ServerLine.parse(id, address).host());
        } catch (InvalidServerLineException invalid) {
            return false;
        }
    }
}
