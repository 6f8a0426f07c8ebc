package dev.quorate.sim.member;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.sim.check.DurabilityLedger;
import dev.quorate.sim.check.InvariantViolation;
import java.util.List;

/**
 * Wraps a member's transport. Checks that promises and acknowledgments are durable before they are sent, and that no
 * link is closed for a protocol violation. A leader may acknowledge its own log only to a
 * build that can decode that. The class also passes received session touches to the session check.
 */
final class CheckedTransport implements Transport {
    private final SimContext context;
    private final SimProcess process;
    private final int member;
    private final Transport transport;
    private final DurabilityLedger ledger;

    CheckedTransport(SimContext context, SimProcess process, Transport transport) {
        this.context = context;
        this.process = process;
        this.member = process.id();
        this.transport = transport;
        this.ledger = context.invariants().ledger(member);
    }

    @Override
    public void start(Listener listener, LocalInfo self) {
        context.invariants().onReachable(member);
        transport.start(new RecordingListener(listener), self);
    }

    @Override
    public void setPeers(Directory own, List<PeerAddress> called) {
        transport.setPeers(own, called);
    }

    @Override
    public void updateLocalInfo(LocalInfo self) {
        transport.updateLocalInfo(self);
    }

    @Override
    public void send(int peer, long link, Message message) {
        ledger.checkOutgoing(message);
        // These leave with any tick that comes shortly before their deadline.
        if (!(message instanceof MemberMessage.Touch
                || message instanceof MemberMessage.TouchAck
                || message instanceof MemberMessage.Probe
                || message instanceof MemberMessage.FitnessReport)) {
            process.onEffect(message);
        }

        transport.send(peer, link, message);
    }

    @Override
    public void flush() {
        transport.flush();
    }

    @Override
    public long queuedBytes(int peer, long link) {
        return transport.queuedBytes(peer, link);
    }

    @Override
    public void disconnect(int peer, long link, String reason) {
        transport.disconnect(peer, link, reason);
    }

    @Override
    public void reject(int peer, long link, String violation) {
        throw new InvariantViolation("Member %d closed the link to member %d for a protocol violation: %s"
                .formatted(member, peer, violation));
    }

    /** Records session touches before the member receives them. */
    private final class RecordingListener implements Listener {
        private final Listener listener;

        RecordingListener(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void onLinkUp(int peer, long link, PeerInfo info, String clusterId) {
            listener.onLinkUp(peer, link, info, clusterId);
        }

        @Override
        public void onLinkDown(int peer, long link) {
            listener.onLinkDown(peer, link);
        }

        @Override
        public void onMessage(int peer, long link, Message message) {
            if (message instanceof MemberMessage.Touch touch) {
                context.sessions()
                        .onTouch(member, touch.sessions(), context.scheduler().nowNs());
            }
            InvariantViolation.unless(
                    canDecode(message), () -> "The build of member %d cannot decode %s".formatted(member, message));
            listener.onMessage(peer, link, message);
        }

        private boolean canDecode(Message message) {
            return !(message instanceof Message.LeaderAck) || process.build() >= FeatureLevel.THREE;
        }

        @Override
        public void onPartialMessage(int peer, long link) {
            listener.onPartialMessage(peer, link);
        }

        @Override
        public void onDirectory(int peer, Directory directory) {
            listener.onDirectory(peer, directory);
        }

        @Override
        public void onDrained(int peer, long link) {
            listener.onDrained(peer, link);
        }
    }
}
