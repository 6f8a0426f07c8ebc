package dev.quorate.ensemble.rehearsal;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.wire.MalformedPacket;
import dev.quorate.ensemble.wire.PeerCodec;
import dev.quorate.ensemble.zab.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A member's links to the others: what is sent is encoded and decoded, as between processes. */
final class Links implements Transport {
    private final int id;
    private final List<Links> all;
    private final Queue<Runnable> inputs;
    private final Map<Integer, Long> up = new HashMap<>();
    private long lastLink;
    private @Nullable Listener listener;
    private @Nullable LocalInfo self;

    /**
     * @param all links of those that have started, to which these are added then
     * @param inputs of the member's loop
     */
    Links(int id, List<Links> all, Queue<Runnable> inputs) {
        this.id = id;
        this.all = all;
        this.inputs = inputs;
    }

    int id() {
        return id;
    }

    @Override
    public void start(Listener listener, LocalInfo self) {
        this.listener = listener;
        this.self = self;
        all.forEach(this::connect);
        all.add(this);
    }

    /** Nobody else sees these links before it is there. */
    private Listener listener() {
        return Objects.requireNonNull(listener);
    }

    private void connect(Links other) {
        long link = Math.max(lastLink, other.lastLink) + 1;
        linkUp(other, link);
        other.linkUp(this, link);
    }

    private void linkUp(Links other, long link) {
        lastLink = link;
        up.put(other.id, link);
        LocalInfo theirs = Objects.requireNonNull(other.self);
        inputs.add(() -> listener().onLinkUp(other.id, link, theirs.info(), theirs.clusterId()));
    }

    @Override
    public void send(int peer, long link, Message message) {
        ByteBuf bytes = Unpooled.buffer();
        PeerCodec.encode(message, bytes);
        for (Links other : all) {
            if (other.id == peer) {
                other.inputs.add(() -> other.receive(id, link, bytes));
            }
        }
    }

    private void receive(int peer, long link, ByteBuf bytes) {
        if (!Long.valueOf(link).equals(up.get(peer))) {
            return;
        }
        try {
            listener().onMessage(peer, link, PeerCodec.decode(bytes));
        } catch (MalformedPacket malformed) {
            throw new IllegalStateException(malformed);
        }
    }

    @Override
    public void disconnect(int peer, long link, String reason) {
        for (Links other : all) {
            if (other.id == peer && up.remove(peer, link)) {
                other.up.remove(id, link);
                inputs.add(() -> listener().onLinkDown(peer, link));
                other.inputs.add(() -> other.listener().onLinkDown(id, link));
                connect(other);
            }
        }
    }

    @Override
    public long queuedBytes(int peer, long link) {
        return 0;
    }

    @Override
    public void updateLocalInfo(LocalInfo info) {
        self = info;
    }

    /** All that there are know each other. */
    @Override
    public void setPeers(Directory own, List<PeerAddress> called) {}

    @Override
    public void flush() {}
}
