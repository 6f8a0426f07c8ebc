package dev.quorate.ensemble.member.catchup;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends log entries to members that are repairing a damaged log. Each request is answered with one chunk. */
final class LogRepairSource {
    private static final int CHUNK_BYTES = 256 << 10;

    private final Storage storage;
    private final Transport transport;
    private final Map<Long, Effect.SendRecords> pendingReads = new HashMap<>();
    private long lastToken;

    LogRepairSource(Storage storage, Transport transport) {
        this.storage = storage;
        this.transport = transport;
    }

    void send(Effect.SendRecords effect) {
        pendingReads.put(++lastToken, effect);
        storage.readRecords(lastToken, effect.afterZxid(), effect.toZxid(), CHUNK_BYTES);
    }

    void onRecordsRead(long token, List<Entry> entries) {
        Effect.SendRecords effect = pendingReads.remove(token);
        if (effect == null) {
            throw new IllegalStateException("Unknown read token " + token);
        }
        transport.send(effect.peer(), effect.link(), new Message.Records(effect.afterZxid(), entries));
    }
}
