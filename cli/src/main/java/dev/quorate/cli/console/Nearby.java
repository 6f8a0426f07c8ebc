package dev.quorate.cli.console;

import dev.quorate.cli.backup.changes.Surroundings;
import dev.quorate.cli.backup.changes.Surroundings.Scope;
import dev.quorate.cli.backup.changes.Surroundings.Zone;
import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.terminal.Units;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of {@link Surroundings}. It has ids as text, because a browser's numbers have only 53 bits. */
record Nearby(
        List<Entry> before, List<Entry> head, long omitted, List<Entry> tail, List<Entry> after, List<Tally> tallies) {

    record Entry(String id, long timeMs, String session, Kind kind, String path, boolean ephemeral, Scope scope) {}

    record Span(long changes, String top, Entry first, Entry last) {}

    record Tally(Zone zone, Scope scope, Span all, @Nullable Span losses) {}

    static Nearby of(Surroundings found) {
        return new Nearby(
                entries(found.before()),
                entries(found.head()),
                found.omitted(),
                entries(found.tail()),
                entries(found.after()),
                found.tallies().stream().map(Nearby::tally).toList());
    }

    private static List<Entry> entries(List<Surroundings.Entry> entries) {
        return entries.stream().map(Nearby::entry).toList();
    }

    private static Entry entry(Surroundings.Entry entry) {
        return new Entry(
                entry.position().toString(),
                entry.timeMs(),
                Units.hex(entry.session()),
                entry.kind(),
                entry.path(),
                entry.ephemeral(),
                entry.scope());
    }

    private static Tally tally(Surroundings.Tally tally) {
        return new Tally(
                tally.zone(), tally.scope(), span(tally.all()), tally.losses() == null ? null : span(tally.losses()));
    }

    private static Span span(Surroundings.Span span) {
        return new Span(span.changes(), span.top(), entry(span.first()), entry(span.last()));
    }
}
