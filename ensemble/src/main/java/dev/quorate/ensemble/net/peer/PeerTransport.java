package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.net.EvictingConnectionLimit;
import dev.quorate.ensemble.net.ListeningPort;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.RateLimitedLog;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Zxid;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links between members over TCP. A peer is known by its id and its proof, never by its address, and its name is
 * resolved anew for each connection. The newest authenticated connection to a peer is the link; an older one is
 * replaced, since its other end may be gone without having said so.
 */
public final class PeerTransport implements Transport, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTransport.class);
    private static final int MAX_STRANGERS = 64;
    private static final long MAX_MESSAGE_BYTES = 1 << 20;

    private final Network network;
    private final TransportSettings settings;
    private final Executor loop;
    private final @Nullable PeerProof proof;
    private final EventLoop scheduler;
    private final ExecutorService resolver;
    private final PeerCounters counters = new PeerCounters();
    private final RateLimitedLog strangers = new RateLimitedLog(LOG, 1000);
    /** Accepted connections that have not proved whose they are. */
    private final EvictingConnectionLimit unproved = new EvictingConnectionLimit(MAX_STRANGERS);
    private final SecureRandom random = new SecureRandom();
    private final Map<Integer, PeerLink> links = new LinkedHashMap<>();
    private final PeerDialers dialers = new PeerDialers(this, links::containsKey);
    private final BooleanSupplier diskIsFull;
    /** Connections that bring more than the disk takes; none is read until that has caught up. */
    private final Set<PeerConnection> held = new LinkedHashSet<>();
    private final List<PeerLink> dirty = new ArrayList<>();
    private final ListeningPort port;
    private final PeerWatermarks lives;
    private Directory members = Directory.EMPTY;
    private @Nullable Listener listener;
    private volatile @Nullable LocalInfo self;
    private volatile boolean closing;
    private long lastLink;
    private long keptZxid = Zxid.NONE;

    /**
     * @param loop runs on the loop what is handed to it, in order
     * @param diskIsFull whether a leader's entries should wait in the network, asked on the loop
     */
    public PeerTransport(Network network, TransportSettings settings, PeerWatermarks lives, Executor loop,
            BooleanSupplier diskIsFull) {
        this.lives = lives;
        this.diskIsFull = diskIsFull;
        this.network = network;
        this.settings = settings;
        this.loop = loop;
        this.proof = settings.key() == null ? null : new PeerProof(settings.key());
        this.port = new ListeningPort("members",
                new ServerBootstrap().group(network.peers()).channel(network.serverChannel())
                        .childOption(ChannelOption.TCP_NODELAY, true).childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childHandler(new Connecting(0)),
                loop);
        this.scheduler = network.peers();
        // A name server that does not answer blocks its thread, and must block neither a channel nor another peer's
        // name.
        this.resolver = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("resolver-", 1).factory());
    }

    /**
     * Listens from now on; until {@link #start} whoever comes is sent away.
     *
     * @throws IOException when the address is taken or is not one of this machine
     */
    public void listen() throws IOException {
        if (settings.listen() == null) {
            return;
        }
        port.listen(settings.listen());
    }

    /** What the port has seen. */
    public PeerCounters counters() {
        return counters;
    }

    @Override
    public void start(Listener told, LocalInfo local) {
        listener = told;
        self = local;
    }

    @Override
    public void setPeers(Directory own, List<PeerAddress> peers) {
        for (var member : own.members()) {
            if (member.id() == selfId()) {
                port.follow(listened(member));
            }
        }
        members = own;
        tellWhereMembersAre();
        dialers.call(peers);
    }

    /** Also after each change of the links: two peers may need each other's address because this member goes next. */
    private void tellWhereMembersAre() {
        var seen = new LinkedHashMap<Integer, InetAddress>();
        for (var link : links.values()) {
            link.connection.whereabouts().ifPresent(address -> seen.put(link.peerId(), address));
        }
        byte[] told = new PeerDirectory(members, seen).encode();
        links.values().forEach(link -> link.connection.tell(told));
    }

    /** Where to listen when others reach this member there: on all addresses, unless only this machine is to reach it. */
    private InetSocketAddress listened(PeerAddress self) {
        var host = settings.bind() != null ? settings.bind() : ServerLine.isLoopback(self.host()) ? self.host() : null;
        return host == null ? new InetSocketAddress(self.port()) : new InetSocketAddress(host, self.port());
    }

    @Override
    public void updateLocalInfo(LocalInfo local) {
        self = local;
    }

    @Override
    public void send(int peer, long link, Message message) {
        var to = links.get(peer);
        if (to == null || to.number != link) {
            return;
        }
        long size = PeerMessages.sizeOf(message);
        for (var part : PeerMessages.split(message, size, MAX_MESSAGE_BYTES)) {
            if (to.add(part, PeerMessages.sizeOf(part))) {
                dirty.add(to);
            }
        }
        if (to.queuedBytes() > settings.maxQueuedBytes()) {
            to.connection.close("it does not read: " + to.queuedBytes() + " bytes wait for it");
        }
    }

    @Override
    public void flush() {
        if (!dirty.isEmpty()) {
            dirty.forEach(PeerLink::flush);
            dirty.clear();
        }
        if (held.isEmpty()) {
            return;
        }
        if (diskIsFull.getAsBoolean()) {
            held.forEach(this::heard); // who is not listened to is not silent
        } else {
            held.forEach(PeerConnection::readOn);
            held.clear();
        }
    }

    @Override
    public long queuedBytes(int peer, long link) {
        var to = links.get(peer);
        return to == null || to.number != link ? 0 : to.queuedBytes();
    }

    @Override
    public void disconnect(int peer, long link, String reason) {
        var to = links.get(peer);
        if (to != null && to.number == link) {
            to.flush();
            to.connection.close(reason);
        }
    }

    /** On the loop: the others are to remember that this member's history is committed and durable up to this zxid. */
    public void tellKept(long zxid) {
        if (zxid > keptZxid) {
            keptZxid = zxid;
            links.values().forEach(link -> link.connection.tellKept(zxid));
        }
    }

    /** Ends all links and accepts nobody any more; from the thread that ends the process. */
    @Override
    public void close() {
        closing = true;
        resolver.shutdownNow();
        port.close();
    }

    Executor loop() {
        return loop;
    }

    EventLoop scheduler() {
        return scheduler;
    }

    TransportSettings settings() {
        return settings;
    }

    @Nullable
    PeerProof proof() {
        return proof;
    }

    PeerWatermarks lives() {
        return lives;
    }

    int selfId() {
        return local().id();
    }

    /** Why this connection must not become a link; null when it may. */
    @Nullable
    String objection(PeerHello hello, int dialed) {
        var other = hello.member();
        var mine = local();
        if (other.id() == mine.id()) {
            return "it says that it is member " + mine.id() + ", which is this one: ids must differ";
        }
        if (dialed != 0 && other.id() != dialed) {
            return "it says that it is member " + other.id() + " where server." + dialed + " is expected";
        }
        if (!other.clusterId().isEmpty() && !mine.clusterId().isEmpty()
                && !other.clusterId().equals(mine.clusterId())) {
            return "it belongs to ensemble " + other.clusterId() + " and this member to " + mine.clusterId()
                    + ": correct the server lines of whichever is in the wrong place, or start it on the data of its own"
                    + " ensemble; members of two ensembles never mix";
        }
        if (hello.authenticates() != (proof != null)) {
            return proof == null
                    ? "it has a key and this member has none: set quorate.peerKeyFile here too"
                    : "it has no key: set quorate.peerKeyFile there too";
        }
        return null;
    }

    /** From the network's thread: the other side has proved who it is. */
    void proved(Channel channel) {
        unproved.leave(channel);
    }

    void refused(String who, String why) {
        counters.refused.increment();
        strangers.warn("connection with " + who + " is closed: " + why);
    }

    /** From the network's thread: whoever was called wants no link, and says why. */
    void refusedBy(int dialed, String why) {
        strangers.warn("member " + dialed + " refuses this one: " + why);
    }

    /** From the network's thread: a message could not be written, and its link ends. */
    void unwritable(PeerLink link, Throwable cause) {
        counters.unwritable.increment();
        LOG.error("a message to member {} can't be written; the link to it ends, and a new one is made", link.peerId(),
                cause);
    }

    /** On the loop, where this member has the larger id: the other side has proved itself. */
    void authenticated(PeerConnection connection) {
        var present = links.get(connection.other().id());
        if (present != null && present.isYoungAndOf(connection.other(), settings.timeoutMs())) {
            connection.close("both sides dialed"); // or links would flap at every start
            return;
        }
        long order = lastLink + 1;
        connection.adopt(order);
        up(connection, order);
    }

    /** On the loop, where this member has the smaller id: the other side made this connection its link. */
    void adopted(PeerConnection connection, long order) {
        up(connection, order);
    }

    private void up(PeerConnection connection, long order) {
        var link = new PeerLink(++lastLink, connection.other(), connection, order);
        var older = links.get(link.peerId());
        if (older != null && link.isOlderThan(older)) {
            connection.close("a newer connection is there already");
            return;
        }
        if (older != null) {
            down(older, "a newer connection replaces it");
            older.connection.close("a newer connection replaces it");
        }
        links.put(link.peerId(), link);
        connection.link = link;
        connection.tellKept(keptZxid);
        tellWhereMembersAre();
        dialers.linkUp(link.peerId());
        counters.linksUp.increment();
        LOG.info("link {} to member {} is up", link.number, link.peerId());
        listener().onLinkUp(link.peerId(), link.number, link.peer.info(), link.peer.clusterId());
    }

    /** On the loop: messages of a connection, in their order. */
    void received(PeerConnection connection, List<Message> messages, long bytes) {
        connection.processed(bytes);
        var link = connection.link;
        for (int i = 0; link != null && i < messages.size() && isCurrent(link); i++) {
            listener().onMessage(link.peerId(), link.number, messages.get(i));
        }
        if (diskIsFull.getAsBoolean() && messages.stream().anyMatch(PeerMessages::isHistory)) {
            held.add(connection);
            connection.hold();
        }
    }

    /** On the loop: a part of a long message came in. */
    void heard(PeerConnection connection) {
        var link = connection.link;
        if (link != null && isCurrent(link)) {
            listener().onPartialMessage(link.peerId(), link.number);
        }
    }

    /** On the loop: what a peer says of where members are. */
    void heardOf(PeerConnection connection, PeerDirectory theirs) {
        var link = connection.link;
        if (link != null && isCurrent(link)) {
            dialers.seen(link.peerId(), theirs.seen());
            listener().onDirectory(link.peerId(), theirs.members());
        }
    }

    /** On the loop: how far a peer's history is committed and durable; the first thing that it says on a link. */
    void kept(PeerConnection connection, long zxid) {
        var link = connection.link;
        if (link != null && isCurrent(link)) {
            lives.seen(connection.otherStart().at(zxid));
        }
    }

    void drained(PeerLink link) {
        if (isCurrent(link)) {
            listener().onDrained(link.peerId(), link.number);
        }
    }

    /** On the loop: a connection has ended, whether it was a link or not. */
    void closed(PeerConnection connection) {
        if (closing) {
            return;
        }
        held.remove(connection);
        var link = connection.link;
        if (link != null && isCurrent(link)) {
            down(link, connection.closeReason());
            dialers.linkDown(link.peerId(), (System.nanoTime() - link.upSinceNs) / 1_000_000);
            tellWhereMembersAre();
        } else if (connection.dialed() != 0 && link == null) {
            dialers.failed(connection.dialed());
        }
    }

    private void down(PeerLink link, String why) {
        LOG.info("link {} to member {} is down: {}", link.number, link.peerId(), why);
        links.remove(link.peerId());
        listener().onLinkDown(link.peerId(), link.number);
    }

    /** Calls a peer; {@link PeerDialer#failed} is told, on the loop, if it comes to nothing. */
    void dial(PeerAddress peer) {
        if (closing) {
            return;
        }
        resolver.execute(() -> {
            try {
                var addresses = InetAddress.getAllByName(peer.host());
                var address = addresses[ThreadLocalRandom.current().nextInt(addresses.length)];
                loop.execute(() -> connect(peer, new InetSocketAddress(address, peer.port())));
            } catch (UnknownHostException unknown) {
                unreachable(peer, "its name can't be resolved");
            }
        });
    }

    /** On the loop. A name server may have taken so long that there is a link, which a new connection would replace. */
    private void connect(PeerAddress peer, InetSocketAddress address) {
        if (closing || links.containsKey(peer.id())) {
            return;
        }
        new Bootstrap().group(network.peers()).channel(network.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true).option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.timeoutMs()).handler(new Connecting(peer.id()))
                .connect(address).addListener(done -> {
                    if (!done.isSuccess()) {
                        unreachable(peer, String.valueOf(done.cause().getMessage()));
                    }
                });
    }

    private void unreachable(PeerAddress peer, String why) {
        LOG.debug("can't reach member {} at {}:{}: {}", peer.id(), peer.host(), peer.port(), why);
        loop.execute(() -> dialers.failed(peer.id()));
    }

    private boolean isCurrent(PeerLink link) {
        return links.get(link.peerId()) == link;
    }

    private LocalInfo local() {
        return Objects.requireNonNull(self);
    }

    private Listener listener() {
        return Objects.requireNonNull(listener);
    }

    /** Sets up a new connection, dialed or accepted. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing depends on when a channel is closed
    private final class Connecting extends ChannelInitializer<Channel> {
        private final int dialed;

        Connecting(int dialed) {
            this.dialed = dialed;
        }

        @Override
        protected void initChannel(Channel channel) {
            var local = self;
            if (local == null) {
                channel.close();
                return;
            }
            if (dialed == 0 && unproved.enter(channel)) {
                refused("a stranger", "too many wait at the peer port without saying who they are");
            }
            byte[] nonce = new byte[PeerHello.NONCE_BYTES];
            random.nextBytes(nonce);
            var frames = new PeerFrames();
            int timeoutMs = settings.timeoutMs();
            channel.pipeline().addLast(
                    new IdleStateHandler(2L * timeoutMs, Math.max(1, timeoutMs / 3), 0, TimeUnit.MILLISECONDS), frames,
                    new PeerConnection(PeerTransport.this, channel, frames, dialed,
                            new PeerHello(local, lives.start(), proof != null, nonce)));
        }
    }
}
