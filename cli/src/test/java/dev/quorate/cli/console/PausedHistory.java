package dev.quorate.cli.console;

import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.wire.history.HistoryCodec;
import dev.quorate.ensemble.wire.history.HistoryPiece;
import dev.quorate.ensemble.zab.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The admin port of a single member without snapshots, whose log has the times that a test chooses. Each transaction
 * takes 1 ms, and a pause takes no real time.
 */
final class PausedHistory implements AutoCloseable {
    /** The member needs this setting, because its first snapshot comes after a random part of that count. */
    static final String NO_SNAPSHOTS = "snapCount=1000000000";

    private final InProcessEnsemble ensemble;
    private final AdminProxy proxy;

    /** The time at which each pause ends, by the zxid that it follows. */
    private final ConcurrentSkipListMap<Long, Long> pauses = new ConcurrentSkipListMap<>();

    PausedHistory(InProcessEnsemble ensemble) throws IOException {
        this.ensemble = ensemble;
        pauses.put(ensemble.status(1).appliedZxid(), System.currentTimeMillis());
        proxy = new AdminProxy(
                ensemble.adminAddress(1), (path, body) -> path.equals("/v1/history") ? retime(body) : body);
    }

    String address() {
        return proxy.address();
    }

    void pause(long ms) {
        long zxid = lastZxid();
        pauses.put(zxid, timeMs(zxid + 1) - 1 + ms);
    }

    long lastZxid() {
        return ensemble.status(1).appliedZxid();
    }

    long timeMs(long zxid) {
        Map.Entry<Long, Long> pause = pauses.lowerEntry(zxid);
        return pause.getValue() + zxid - pause.getKey();
    }

    private byte[] retime(byte[] history) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(history));
        var out = new ByteArrayOutputStream();
        while (in.available() > 0) {
            out.write(HistoryCodec.encode(
                    switch (HistoryCodec.read(in)) {
                        case HistoryPiece.Log log ->
                            new HistoryPiece.Log(
                                    log.entries().stream().map(this::retime).toList());
                        // The digest covers the times.
                        case HistoryPiece.End end -> new HistoryPiece.End(end.zxid(), OptionalLong.empty());
                        case HistoryPiece.Snapshot _ -> throw new IOException("The member has taken a snapshot");
                    }));
        }
        return out.toByteArray();
    }

    private Entry retime(Entry entry) {
        return entry.zxid() <= pauses.firstKey()
                ? entry
                : new Entry(entry.zxid(), timeMs(entry.zxid()), entry.payload());
    }

    @Override
    public void close() {
        proxy.close();
    }
}
