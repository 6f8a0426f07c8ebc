package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.port.ServerLineRecord;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@code server.N} lines whose edit has had no effect. Such a line differs both from the recorded line and
 * from the committed configuration. A line is recorded at the first start, and whenever it matches that configuration.
 * A file that a reconfig has left behind therefore has no edit.
 */
final class ServerLineEdits {
    private final int id;
    private final Map<Integer, ServerLine> file = new TreeMap<>();
    private final ServerLineRecord record;
    private @Nullable Map<Integer, String> recorded;

    ServerLineEdits(int id, List<ServerLine> lines, ServerLineRecord record) {
        this.id = id;
        this.record = record;
        lines.forEach(line -> file.put(line.id(), line));
        recorded = record.atStart();
    }

    /**
     * Returns the ids of the lines that were added, changed or deleted without effect.
     *
     * @param inSync false if the configuration may be outdated, so that a match proves nothing
     */
    List<Integer> compare(Configuration committed, boolean inSync) {
        var next = new TreeMap<>(recorded == null ? firstRecord(committed) : recorded);
        var edited = new TreeSet<>(next.keySet());
        edited.addAll(file.keySet());
        edited.removeIf(member -> Objects.equals(text(member), next.get(member)));
        if (inSync) {
            edited.stream()
                    .filter(member -> matches(member, committed))
                    .forEach(member -> next.compute(member, (_, _) -> text(member)));
        }
        if (!next.equals(recorded)) {
            recorded = next;
            record.update(next);
        }
        return edited.stream().filter(member -> !matches(member, committed)).toList();
    }

    /** No reconfig can have left lines behind on a member that has always been alone, so it records none unchecked. */
    private Map<Integer, String> firstRecord(Configuration committed) {
        var lines = new TreeMap<Integer, String>();
        if (!committed.hasAlwaysBeenAlone() || committed.member(id) == null) {
            file.forEach((member, line) -> lines.put(member, line.text()));
        }
        return lines;
    }

    private @Nullable String text(int member) {
        ServerLine line = file.get(member);
        return line == null ? null : line.text();
    }

    /** A single member needs neither a line nor an address. */
    private boolean matches(int memberId, Configuration committed) {
        ServerLine line = file.get(memberId);
        ConfigMember member = committed.member(memberId);
        if (line == null) {
            return member == null || (memberId == id && file.isEmpty());
        }
        return member != null
                && (member.address().isEmpty()
                        ? file.size() == 1
                        : line.withWildcardFrom(member.address()).text().equals(member.address()));
    }
}
