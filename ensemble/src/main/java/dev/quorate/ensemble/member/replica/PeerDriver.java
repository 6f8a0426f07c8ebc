package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.Peer;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Feeds events to the protocol state machine, {@link Peer}, one at a time. All effects of an event are executed before
 * the next event is processed, so an event that an effect causes waits in a queue.
 */
public final class PeerDriver implements LogTail {
    private final PeerView viewBeforeStart;
    private final Clock clock;
    private final Consumer<Effect> executor;
    private final ArrayDeque<Event> events = new ArrayDeque<>();

    /** Null until the data has been loaded from disk. */
    private @Nullable Peer peer;

    private boolean stepping;
    private boolean paused;
    private boolean halted;

    /** @param initial the configuration to report until the protocol has started */
    public PeerDriver(Configuration initial, Clock clock, Consumer<Effect> executor) {
        this.viewBeforeStart =
                new PeerView(RoleName.LOOKING, 0, 0, 0, false, false, 0, 0, 0, List.of(), 0, 0, initial, null);
        this.clock = clock;
        this.executor = executor;
    }

    public void attach(Peer recovered) {
        peer = recovered;
    }

    /** Starts the attached peer. */
    public void start() {
        peer().start(clock.monotonicMs()).forEach(executor);
    }

    /** Whether a peer is attached and the member has not halted. */
    public boolean isRunning() {
        return peer != null && !halted;
    }

    /** Marks the member as permanently out of service. Callers then stop delivering ticks and messages. */
    public void halt() {
        halted = true;
    }

    public boolean isHalted() {
        return halted;
    }

    /** @throws IllegalStateException if no peer is attached yet */
    public Peer peer() {
        if (peer == null) {
            throw new IllegalStateException("The protocol has not started");
        }
        return peer;
    }

    public PeerView view() {
        return peer == null ? viewBeforeStart : peer.view();
    }

    @Override
    public long maybeCommittedZxid() {
        return peer == null ? Zxid.NONE : peer.maybeCommittedZxid();
    }

    @Override
    public List<Entry> entries(long afterZxid, long toZxid) {
        return peer().uncommittedEntries(afterZxid, toZxid);
    }

    @Override
    public boolean isLeader() {
        return view().role() == RoleName.LEADING;
    }

    /** Records that a link is alive, for input that is not an event of the protocol. */
    public void recordActivity(int peerId, long link) {
        if (peer != null) {
            peer.recordActivity(peerId, link, clock.monotonicMs());
        }
    }

    public void step(Event event) {
        events.add(event);
        processEvents();
    }

    /** Queues all events until {@link #resume}. */
    public void pause() {
        paused = true;
    }

    /** Processes {@code first}, then the events that were queued during the pause. */
    public void resume(Event first) {
        paused = false;
        events.addFirst(first);
        processEvents();
    }

    private void processEvents() {
        if (stepping || peer == null || paused) {
            return;
        }
        stepping = true;
        try {
            for (Event next = events.poll(); next != null; next = events.poll()) {
                List<Effect> effects = peer.step(next, clock.monotonicMs());
                for (int i = 0; i < effects.size(); i++) {
                    executor.accept(effects.get(i));
                }
            }
        } finally {
            stepping = false;
        }
    }
}
