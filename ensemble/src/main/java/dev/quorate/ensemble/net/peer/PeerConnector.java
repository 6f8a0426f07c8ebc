package dev.quorate.ensemble.net.peer;

import dev.quorate.admin.MemberStatus.DialFailure.Kind;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.zab.MemberIds;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * Opens TCP connections to peers, and warns about peers that cannot be resolved or reached. It resolves the host name
 * again for each attempt, because a restarted peer may have a new address.
 */
final class PeerConnector implements PeerDialer.Connector {
    private static final long WARNING_INTERVAL_MS = 30_000;

    /** Most attempts give up early, to try the peer's next address. Some must last, or a slow path never connects. */
    private static final int TIMEOUTS_PER_LONG_ATTEMPT = 4;
    /** ZooKeeper's default {@code cnxTimeout}. */
    private static final int LONG_ATTEMPT_MS = 5_000;

    private record LogKey(int peerId, Kind kind) {}

    /** Creates the handler for a connection to a member. Runs on a resolver thread, because TLS generates keys. */
    interface Handlers {
        ChannelHandler create(Dial dial) throws SSLException;
    }

    private final Network network;
    private final Executor loop;
    private final TransportSettings settings;
    private final boolean dialsWithTls;
    private final Handlers handlers;
    private final IntPredicate isLinked;
    private final DialFailures failures;
    private final RateLimitedLog warnings;
    /** One thread per lookup, so that a slow DNS server delays neither a channel nor the lookup of another peer. */
    private final ExecutorService resolver = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("resolver-", 1).factory());

    /** How many attempts in a row have timed out, by member id. Only the loop uses it. */
    private final Map<Integer, Integer> timeouts = new HashMap<>();

    private volatile boolean closed;

    /**
     * @param isLinked whether a link to the given member is up; called on the loop
     */
    PeerConnector(
            Network network,
            Executor loop,
            TransportSettings settings,
            boolean dialsWithTls,
            Handlers handlers,
            IntPredicate isLinked,
            DialFailures failures,
            Logger log) {
        this.network = network;
        this.loop = loop;
        this.settings = settings;
        this.dialsWithTls = dialsWithTls;
        this.handlers = handlers;
        this.isLinked = isLinked;
        this.failures = failures;
        this.warnings = new RateLimitedLog(log, WARNING_INTERVAL_MS);
    }

    @Override
    public void dial(PeerAddress peer, Runnable onFailure) {
        open(new Dial.ForLink(peer), onFailure);
    }

    @Override
    public void dialBeside(PeerAddress peer, LinkReplacement replacement) {
        var dial = new Dial.ForReplacement(peer, replacement);
        Runnable attempt = () -> open(dial, () -> {});
        if (dialsWithTls) {
            open(dial, _ -> new Knock(replacement, settings.linkTimeoutMs(), attempt), () -> {});
        } else {
            attempt.run();
        }
    }

    /** Finds out which process is at an address, also while its member has a link. */
    void identify(Dial.ForIdentification dial) {
        open(dial, () -> {});
    }

    void inquire(PeerAddress peer, Inquiry inquiry) {
        open(new Dial.ForInquiry(peer, inquiry), inquiry::finish);
    }

    private void open(Dial dial, Runnable onFailure) {
        open(dial, handlers, onFailure);
    }

    private void open(Dial dial, Handlers factory, Runnable onFailure) {
        var peer = dial.target();
        if (closed) {
            return;
        }
        resolver.execute(() -> {
            try {
                var addresses = InetAddress.getAllByName(peer.host());
                var address = addresses[ThreadLocalRandom.current().nextInt(addresses.length)];
                var handler = factory.create(dial);
                loop.execute(() -> connect(dial, new InetSocketAddress(address, peer.port()), handler, onFailure));
            } catch (SSLException e) {
                loop.execute(() -> fail(peer, Kind.REFUSED, "TLS cannot start: " + e.getMessage(), onFailure));
            } catch (UnknownHostException e) {
                loop.execute(() -> fail(peer, Kind.UNRESOLVED, "the host name cannot be resolved", onFailure));
            }
        });
    }

    @Override
    public Future<?> schedule(Runnable task, int delayMs) {
        return network.peers().schedule(() -> loop.execute(task), delayMs, TimeUnit.MILLISECONDS);
    }

    void close() {
        closed = true;
        resolver.shutdownNow();
    }

    private void connect(Dial dial, InetSocketAddress address, ChannelHandler handler, Runnable onFailure) {
        var peer = dial.target();
        // A link may have come up during the lookup, and a new connection would replace it.
        if (closed || (isLinked.test(peer.id()) && dial instanceof Dial.ForLink)) {
            return;
        }
        if (dial instanceof Dial.ForInquiry(var _, var inquiry)) {
            inquiry.onConnecting();
        }
        int attempt = timeouts.getOrDefault(peer.id(), 0) + 1;
        timeouts.remove(peer.id());
        int timeoutMs = settings.timeoutMs();
        int limitMs = attempt % TIMEOUTS_PER_LONG_ATTEMPT == 0 ? Math.max(timeoutMs, LONG_ATTEMPT_MS) : timeoutMs;
        var connecting = new Bootstrap()
                .group(network.peers())
                .channel(network.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, limitMs)
                .handler(handler)
                .connect(address);
        connecting.addListener(done -> {
            if (done.cause() instanceof ConnectTimeoutException) {
                loop.execute(() -> timeouts.put(peer.id(), attempt));
            }
            if (!done.isSuccess()) {
                // Netty's text has the limit, which differs between attempts.
                String reason = done.cause() instanceof ConnectTimeoutException
                        ? "the connection timed out"
                        : String.valueOf(done.cause().getMessage());
                loop.execute(() -> fail(peer, Kind.UNREACHABLE, reason, onFailure));
                return;
            }
            failures.onConnected(peer);
            if (dial instanceof Dial.ForReplacement(var _, var replacement)) {
                // Not in the handler, which learns of the connection only after the TLS handshake.
                replacement.onStepStarted();
                connecting.channel().closeFuture().addListener(_ -> replacement.onStepEnded());
            }
        });
    }

    private void fail(PeerAddress peer, Kind kind, String reason, Runnable onFailure) {
        if (!closed && !isLinked.test(peer.id())) {
            failures.onFailed(peer, kind, reason);
            warnings.warn(
                    System.nanoTime() / 1_000_000,
                    new LogKey(peer.id(), kind),
                    "Cannot connect to member {} at {}: {}",
                    MemberIds.number(peer.id()),
                    LogText.quote(peer.host() + ":" + peer.port()),
                    reason);
        }
        onFailure.run();
    }
}
