package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.OfflineTree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What {@code inspect} has found.
 *
 * @param facts by their names in JSON, in the order of the output; a list is printed one element a line
 * @param damage a sentence for each defect
 */
public record Report(Map<String, Object> facts, List<String> damage) {
    public Report(String kind) {
        this(new LinkedHashMap<>(Map.of("kind", kind)), new ArrayList<>());
    }

    public Report add(String name, Object value) {
        facts.put(name, value);
        return this;
    }

    Report addTree(OfflineTree tree) {
        return add("clusterId", tree.clusterId())
                .add("zxid", Units.hex(tree.lastZxid()))
                .add("time", time(tree.lastTimeMs()))
                .add("level", tree.level())
                .add("znodes", tree.znodeCount())
                .add("ephemerals", tree.ephemeralCount())
                .add("sessions", tree.sessionCount())
                .add("digest", Long.toHexString(tree.digest()))
                .add("members", tree.serverLines());
    }

    static String time(long timeMs) {
        return Instant.ofEpochMilli(timeMs).toString();
    }

    /** Prints the facts, and then fails if there is damage. */
    public void print(Terminal terminal, boolean json) {
        if (json) {
            var all = new LinkedHashMap<>(facts);
            all.put("damage", damage);
            terminal.printJson(all);
        } else {
            facts.forEach((name, value) -> {
                List<?> lines = value instanceof List<?> list ? list : List.of(value);
                for (int i = 0; i < lines.size(); i++) {
                    terminal.println("%-14s %s".formatted(i == 0 ? name + ":" : "", lines.get(i)));
                }
            });
        }
        failIfDamaged();
    }

    public void failIfDamaged() {
        if (!damage.isEmpty()) {
            throw new CliException(ExitCode.DAMAGED, String.join(". ", damage));
        }
    }
}
