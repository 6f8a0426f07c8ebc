package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;

/** Operations on histories, which are short immutable lists that begin with the ensemble's first transaction. */
final class Logs {
    private Logs() {}

    static long lastZxid(List<Entry> log) {
        return log.isEmpty() ? Zxid.NONE : log.getLast().zxid();
    }

    static boolean contains(List<Entry> log, long zxid) {
        return lastZxid(upTo(log, zxid)) == zxid;
    }

    static List<Entry> upTo(List<Entry> log, long zxid) {
        int end = log.size();
        while (end > 0 && log.get(end - 1).zxid() > zxid) {
            end--;
        }
        return end == log.size() ? log : List.copyOf(log.subList(0, end));
    }

    static List<Entry> after(List<Entry> log, long zxid) {
        return List.copyOf(log.subList(upTo(log, zxid).size(), log.size()));
    }

    static List<Entry> concat(List<Entry> log, List<Entry> more) {
        List<Entry> all = new ArrayList<>(log);
        all.addAll(more);
        return List.copyOf(all);
    }

    static boolean startsWith(List<Entry> log, List<Entry> prefix) {
        return log.size() >= prefix.size() && log.subList(0, prefix.size()).equals(prefix);
    }
}
