package dev.quorate.sim.network;

import dev.quorate.ensemble.net.peer.Dial;
import dev.quorate.ensemble.net.peer.HandshakeAction;
import dev.quorate.ensemble.net.peer.PeerHandshake;
import dev.quorate.ensemble.net.peer.PeerHello;
import dev.quorate.ensemble.settings.SettingValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the server's {@link PeerHandshake} on an {@link Endpoint}, and performs its actions. There is no TLS. */
final class SimHandshake implements PeerHandshake.Remote {
    static final int LINK_TIMEOUT_MS = SettingValues.DEFAULTS.linkTimeoutMs();

    private final SimNetwork network;
    private final SimTransport transport;
    private final Endpoint end;
    private final PeerHandshake handshake;

    SimHandshake(SimNetwork network, SimTransport transport, Endpoint end, @Nullable Dial dial) {
        this.network = network;
        this.transport = transport;
        this.end = end;
        byte[] nonce = new byte[PeerHello.NONCE_BYTES];
        network.random().nextBytes(nonce);
        this.handshake = new PeerHandshake(transport.admission(), dial, this, nonce);
    }

    void start() {
        perform(handshake.onConnected(network.scheduler().nowNs(), LINK_TIMEOUT_MS));
    }

    void onFrame(HandshakeAction.Send frame) {
        transport.hearKeepalives(end.peer());
        perform(handshake.onFrame(
                frame.kind(), frame.body(), network.scheduler().nowNs()));
    }

    PeerHello peerHello() {
        return handshake.peerHello();
    }

    @Override
    public String host() {
        return "caller";
    }

    @Override
    public @Nullable String checkCertificate(int member) {
        return null;
    }

    private void perform(List<HandshakeAction> actions) {
        for (HandshakeAction action : actions) {
            if (!end.isClosed()) {
                perform(action);
            }
        }
    }

    private void perform(HandshakeAction action) {
        switch (action) {
            case HandshakeAction.Send frame -> end.send(frame);
            case HandshakeAction.StartTimer(var timer, long delayMs) ->
                network.scheduler().after(delayMs * 1_000_000, () -> onTimer(timer));
            case HandshakeAction.Identify(var dial) -> network.identify(transport, dial);
            case HandshakeAction.Admitted(boolean decides) -> {
                if (!end.closesForTwin() && decides) {
                    end.adopt();
                }
            }
            case HandshakeAction.Adopted(long order) -> end.becomeLink(order);
            case HandshakeAction.ReportRollback(var evidence) -> {
                if (!end.closesForTwin()) {
                    transport.rollbackDetector().onEvidence(end.peer(), evidence);
                }
            }
            case HandshakeAction.Refused _, HandshakeAction.RefusedByPeer _ -> {}
            case HandshakeAction.Close(var reason) -> {
                transport.host().post("handshake closed", end.peer(), reason, () -> {});
                end.close();
            }
        }
    }

    private void onTimer(HandshakeAction.Timer timer) {
        if (!end.isClosed() && !handshake.isOpen()) {
            end.handle(timer, () -> {
                transport.hearKeepalives(end.peer());
                perform(handshake.onTimer(timer));
            });
        }
    }
}
