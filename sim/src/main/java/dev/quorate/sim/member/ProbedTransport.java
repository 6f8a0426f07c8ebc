package dev.quorate.sim.member;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.sim.check.Broken;
import dev.quorate.sim.check.Ledger;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Passes everything on between a member and its network. What the member says it promised or has is on its disk by
 * then; and no member breaks with another because of something that a member may not say.
 */
final class ProbedTransport implements Transport {
    private static final Pattern BREACH = Pattern.compile("broke the protocol|sent an unexpected|do not follow");

    private final World world;
    private final int member;
    private final Transport transport;
    private final Ledger ledger;

    ProbedTransport(World world, int member, Transport transport) {
        this.world = world;
        this.member = member;
        this.transport = transport;
        this.ledger = world.invariants().ledger(member);
    }

    @Override
    public void start(Listener listener, LocalInfo self) {
        world.invariants().reachable(member);
        transport.start(new Heard(listener), self);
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
        ledger.says(message);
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
        Broken.unless(!BREACH.matcher(reason).find(),
                () -> "member %d breaks with member %d: %s".formatted(member, peer, reason));
        transport.disconnect(peer, link, reason);
    }

    /** What the network brings, on its way to the member. */
    private final class Heard implements Listener {
        private final Listener listener;

        Heard(Listener listener) {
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
            if (message instanceof Message.Touch touch) {
                world.sessions().touched(member, touch.sessions(), world.scheduler().nowNs());
            }
            listener.onMessage(peer, link, message);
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
