package dev.quorate.ensemble.net.peer;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.WatermarkSender;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.ListeningPort;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.tls.PortTls;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.Message;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP transport between members. It owns the peer port and connects the parts: {@link PeerDialers} decides when to
 * dial, {@link PeerConnector} opens the socket, {@link PeerConnection} carries the frames, {@link PeerHandshake} admits
 * the peer, and {@link PeerLinks} keeps one link per peer.
 *
 * <p>A peer is identified by its member id and its proof of the shared key or its certificate. Its address only
 * matters to the {@link TwinDetector}.
 */
public final class PeerTransport implements Transport, TreeInquiries, WatermarkSender, AutoCloseable {
    private final TransportSettings settings;
    private final PeerTls tls;
    private final Executor loop;
    private final PeerCounters counters = new PeerCounters();
    private final SecureRandom random = new SecureRandom();
    private final DialFailures dialFailures = new DialFailures(() -> System.nanoTime() / 1_000_000);
    private final PeerAdmission admission;
    private final PeerRefusals refusals;
    private final PeerConnector connector;
    private final PeerDialers dialers;
    private final PeerLinks links;
    private final ListeningPort port;

    /**
     * @param loop runs tasks on the member's loop, in order
     * @param diskIsFull whether the log's write queue is full, so that proposals must wait; called on the loop
     */
    public PeerTransport(
            Network network,
            TransportSettings settings,
            PeerTls tls,
            DiskRollbackDetector rollbackDetector,
            TwinDetector twins,
            Executor loop,
            BooleanSupplier diskIsFull) {
        this(
                network,
                settings,
                tls,
                rollbackDetector,
                twins,
                loop,
                diskIsFull,
                LoggerFactory.getLogger(PeerTransport.class));
    }

    PeerTransport(
            Network network,
            TransportSettings settings,
            PeerTls tls,
            DiskRollbackDetector rollbackDetector,
            TwinDetector twins,
            Executor loop,
            BooleanSupplier diskIsFull,
            Logger log) {
        this.settings = settings;
        this.tls = tls;
        this.loop = loop;
        this.admission = new PeerAdmission(settings.key(), rollbackDetector, twins);
        this.refusals = new PeerRefusals(counters, log);
        this.connector = new PeerConnector(
                network, loop, settings, tls.dialsWithTls(), this::prepareDial, this::isLinked, dialFailures, log);
        this.dialers = new PeerDialers(connector, admission::selfId, this::isLinked, settings.timeoutMs());
        this.links = new PeerLinks(settings, dialers, rollbackDetector, twins, diskIsFull, counters, log);
        this.port = new ListeningPort(
                "members",
                new ServerBootstrap()
                        .group(network.peers())
                        .channel(network.serverChannel())
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childHandler(new Initializer(null, tls.forAccepting())),
                loop);
    }

    /** Limits the unauthenticated connections to the port's share of the file descriptors. Call it before listening. */
    public void limitDescriptors(int connections) {
        refusals.limitUnauthenticated(connections);
    }

    /**
     * Binds the peer port. Connections that arrive before {@link #start} are closed.
     *
     * @throws IOException if the address is in use or is not local
     */
    public void listen() throws IOException {
        if (settings.listen() != null) {
            port.listen(settings.listen());
        }
    }

    /**
     * Replaces the keys for new connections. Established links stay. Any thread may call this.
     *
     * @param keys the key to prove with, and then any other that is accepted; empty if peers are not authenticated
     */
    public void setKeys(List<byte[]> keys) {
        admission.setKeys(keys);
    }

    /** Returns a fingerprint of each key, for the status. Any thread may call this. */
    public List<String> keyIds() {
        var proof = admission.proof();
        return proof == null ? List.of() : proof.keyIds();
    }

    /** Returns why some peers have no link, for the status. Any thread may call this. */
    public List<DialFailure> dialFailures() {
        return dialFailures.list();
    }

    public PeerCounters counters() {
        return counters;
    }

    @Override
    public void start(Listener listener, LocalInfo local) {
        links.start(listener);
        admission.setLocalInfo(local);
    }

    @Override
    public void setPeers(Directory own, List<PeerAddress> peers) {
        for (var member : own.members()) {
            if (member.id() == admission.selfId()) {
                port.moveTo(bindAddress(member));
            }
        }
        links.setDirectory(own);
        admission.twins().setAddresses(peers);
        tls.setMembers(peers);
        links.recheckCertificates();
        dialers.setPeers(peers);
    }

    @Override
    public void updateLocalInfo(LocalInfo local) {
        admission.setLocalInfo(local);
    }

    @Override
    public void send(int peer, long link, Message message) {
        links.send(peer, link, message);
    }

    @Override
    public void flush() {
        links.flush();
    }

    @Override
    public long queuedBytes(int peer, long link) {
        return links.queuedBytes(peer, link);
    }

    @Override
    public void disconnect(int peer, long link, String reason) {
        links.disconnect(peer, link, reason);
    }

    @Override
    public void announceRefusal(int peer, long link) {
        links.announceRefusal(peer, link);
    }

    @Override
    public boolean isCertifiedFor(PeerAddress address) {
        return links.isCertifiedFor(address);
    }

    @Override
    public void answerWith(Supplier<TreeInfo> own) {
        admission.setTreeInfo(own);
    }

    @Override
    public void ask(PeerAddress server, Consumer<@Nullable Answer> onDone) {
        connector.inquire(server, new Inquiry(onDone));
    }

    @Override
    public void broadcastWatermark(long zxid) {
        links.broadcastWatermark(zxid);
    }

    /** Stops accepting and dialing. Open links close with the {@link Network}. Called by the shutdown thread. */
    @Override
    public void close() {
        links.stop();
        connector.close();
        port.close();
    }

    /** Visible for tests. */
    PeerConnector connector() {
        return connector;
    }

    private Initializer prepareDial(Dial dial) throws SSLException {
        return new Initializer(dial, tls.forDialing());
    }

    private boolean isLinked(int peer) {
        return links.isLinked(peer);
    }

    /** Returns the configured bind address if there is one, else a loopback host as it is, else the wildcard. */
    private InetSocketAddress bindAddress(PeerAddress self) {
        var host = settings.bind() != null ? settings.bind() : ServerLine.isLoopback(self.host()) ? self.host() : null;
        return host == null ? new InetSocketAddress(self.port()) : new InetSocketAddress(host, self.port());
    }

    /** Sets up the pipeline of a dialed or accepted connection. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private final class Initializer extends ChannelInitializer<Channel> {
        private final @Nullable Dial dial;
        private final PortTls.Setup setup;

        Initializer(@Nullable Dial dial, PortTls.Setup setup) {
            this.dial = dial;
            this.setup = setup;
        }

        @Override
        protected void initChannel(Channel channel) {
            if (!admission.isStarted()) {
                channel.close();
                return;
            }
            if (dial == null) {
                refusals.onAccepted(channel);
            }
            var frames = new PeerFrames();
            var shared = new PeerConnection.Shared(
                    settings, admission, refusals, dialFailures, connector, tls, random, loop, links);
            var connection = new PeerConnection(channel, frames, dial, shared);
            // In front of TLS, so that a part of a record counts as activity.
            channel.pipeline()
                    .addLast(new IdleLinkHandler(
                            channel.pipeline(),
                            settings.timeoutMs(),
                            settings.linkTimeoutMs(),
                            settings.latestKeepaliveMs()));
            setup.addTo(channel, connection::onTlsFailure);
            channel.pipeline().addLast(frames, connection);
        }
    }
}
