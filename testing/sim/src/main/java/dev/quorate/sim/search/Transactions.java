package dev.quorate.sim.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The payloads that a search proposes. The protocol does not read them, so each is a line of text for the trace. */
final class Transactions {
    /** The text identifies the configuration, so all searches can share this table. */
    private static final Map<Payload, Configuration> CONFIGURATIONS = new ConcurrentHashMap<>();

    private Transactions() {}

    /** Names the leader, so that two leaders that assign the same zxid create different log entries. */
    static Payload write(int leader) {
        return new Payload(("write by " + leader).getBytes(UTF_8));
    }

    static Payload setting(Configuration configuration) {
        List<ConfigMember> next = configuration.next();
        String text = "voters " + ids(configuration.members()) + (next == null ? "" : " and " + ids(next)) + " (level "
                + configuration.level() + ", highest id " + configuration.highestId() + ")";
        Payload payload = new Payload(text.getBytes(UTF_8));
        CONFIGURATIONS.putIfAbsent(payload, configuration);
        return payload;
    }

    /** Marks a member with a prime for each time that its disk was emptied. */
    static String ids(List<ConfigMember> members) {
        return members.stream()
                .map(member -> member.id() + "'".repeat((int) (member.incarnation() - Disk.FIRST_INCARNATION)))
                .collect(Collectors.joining(","));
    }

    /** Returns the configuration that a log entry sets, or null if it is a write. */
    static @Nullable Configuration configuration(Entry entry) {
        return CONFIGURATIONS.get(entry.payload());
    }

    static String text(Payload payload) {
        return new String(payload.bytes(), UTF_8);
    }

    static String zxids(List<Entry> entries) {
        return entries.stream().map(entry -> Zxid.text(entry.zxid())).toList().toString();
    }
}
