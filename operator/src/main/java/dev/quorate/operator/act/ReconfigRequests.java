package dev.quorate.operator.act;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.ReconfigRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a membership change to a reconfig request of the admin API. */
final class ReconfigRequests {
    private ReconfigRequests() {}

    /**
     * As in ZooKeeper, a line without a client address is valid only in a complete list, so such a change sends one.
     *
     * @param current the committed configuration that the change applies to
     * @param add the {@code server.N=...} lines of the members that join or change
     */
    static ReconfigRequest of(List<MemberStatus.Member> current, List<String> add, List<Integer> remove) {
        if (add.stream().allMatch(line -> line.contains(";"))) {
            return ReconfigRequest.incremental(add, remove);
        }
        Set<String> changed =
                add.stream().map(line -> line.substring(0, line.indexOf('='))).collect(Collectors.toSet());
        Stream<String> kept = current.stream()
                .filter(member -> !remove.contains(member.id()) && !changed.contains("server." + member.id()))
                .map(member -> "server." + member.id() + "=" + member.address());
        return ReconfigRequest.replacing(Stream.concat(kept, add.stream()).toList());
    }
}
