package dev.quorate.ensemble.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server socket that can move to another address. It starts at the address in the config file, then follows the
 * ensemble configuration. Open connections survive a move. Moves run on the loop.
 */
public final class ListeningPort {
    private static final Logger LOG = LoggerFactory.getLogger(ListeningPort.class);
    private static final int RETRY_MS = 1000;

    private final String audience;
    private final ServerBootstrap bootstrap;
    private final Executor loop;
    private volatile @Nullable InetSocketAddress target;
    private volatile @Nullable Channel listening;
    /** The bind of {@link #alsoListenOn}, which may be pending or have failed. */
    private volatile @Nullable ChannelFuture second;

    private volatile boolean closed;

    /**
     * @param audience "clients" or "members", for messages
     * @param bootstrap creates the server socket and the accepted channels
     */
    public ListeningPort(String audience, ServerBootstrap bootstrap, Executor loop) {
        this.audience = audience;
        this.bootstrap = bootstrap.option(ChannelOption.SO_REUSEADDR, true);
        this.loop = loop;
    }

    /**
     * Binds the socket, blocking until that completes.
     *
     * @param address port 0 selects a free port
     * @return the bound address
     * @throws IOException if the address is in use or is not local
     */
    public InetSocketAddress listen(InetSocketAddress address) throws IOException {
        var bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw BindFailure.of(audience, address, bound.cause());
        }
        listening = bound.channel();
        var local = (InetSocketAddress) bound.channel().localAddress();
        target = local;
        return local;
    }

    /**
     * Moves to the address, retrying until the bind succeeds. The old socket stays open until then, unless it conflicts
     * with the new address.
     */
    public void moveTo(InetSocketAddress address) {
        var previous = target;
        if (previous == null || !covers(previous, address)) {
            target = address;
            rebind(address);
        }
    }

    /** Moves to another port of the same address, and closes that of {@link #alsoListenOn}. */
    public void moveTo(int port) {
        closeSecond();
        var previous = target;
        if (previous != null && previous.getPort() != port) {
            moveTo(new InetSocketAddress(previous.getAddress(), port));
        }
    }

    /**
     * Opens a second port of the same address, in place of an earlier one. It tries only once, because a port that is in
     * use belongs to another program, which must find it free after a restart.
     */
    public void alsoListenOn(int published) {
        closeSecond();
        var own = target;
        if (closed || own == null || own.getPort() == published) {
            return;
        }
        ChannelFuture bound = bootstrap.bind(new InetSocketAddress(own.getAddress(), published));
        second = bound;
        bound.addListener(_ -> loop.execute(() -> {
            if (bound.equals(second)) {
                warnOfTwoPorts(own.getPort(), published, bound);
            }
        }));
    }

    private void warnOfTwoPorts(int own, int published, ChannelFuture bound) {
        LOG.warn(
                "The config file has port {} for {}, but the ensemble publishes port {} for this member. {}. Correct the"
                        + " file, or apply it with 'quorate members --config'",
                own,
                audience,
                published,
                bound.isSuccess()
                        ? "Listening on both"
                        : "The published port cannot be opened: "
                                + bound.cause().getMessage());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private void closeSecond() {
        var bound = second;
        second = null;
        if (bound != null) {
            bound.addListener(_ -> bound.channel().close());
        }
    }

    /** Returns the port number, or 0 if there is no address yet. */
    public int number() {
        var address = target;
        return address == null ? 0 : address.getPort();
    }

    /** Called by the shutdown thread. */
    public void close() {
        closed = true;
        closeSecond();
        var channel = listening;
        if (channel != null) {
            channel.close().awaitUninterruptibly();
        }
    }

    private void rebind(InetSocketAddress address) {
        if (closed || !address.equals(target)) {
            return;
        }
        var previous = listening;
        if (previous == null || !conflicts((InetSocketAddress) previous.localAddress(), address)) {
            open(address);
        } else {
            listening = null;
            previous.close().addListener(closed -> loop.execute(() -> open(address)));
        }
    }

    private void open(InetSocketAddress address) {
        bootstrap
                .bind(address)
                .addListener((ChannelFuture bound) -> loop.execute(() -> onBindComplete(address, bound)));
    }

    /**
     * Whether the bound socket must be closed first. A wildcard address conflicts with any address on the same port.
     */
    private static boolean conflicts(InetSocketAddress boundAddress, InetSocketAddress address) {
        return boundAddress.getPort() == address.getPort()
                && address.getAddress().isAnyLocalAddress();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private void onBindComplete(InetSocketAddress address, ChannelFuture bound) {
        if (bound.isSuccess()) {
            LOG.info("Listening for {} on {}", audience, address);
            var previous = listening;
            listening = bound.channel();
            if (previous != null) {
                previous.close();
            }
            if (closed) {
                bound.channel().close();
            }
        } else {
            LOG.warn(
                    "Cannot listen for {} on the configured address {}, retrying: {}",
                    audience,
                    address,
                    bound.cause().getMessage());
            bootstrap
                    .config()
                    .group()
                    .schedule(() -> loop.execute(() -> rebind(address)), RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private static boolean covers(InetSocketAddress boundAddress, InetSocketAddress address) {
        return boundAddress.equals(address)
                || (boundAddress.getPort() == address.getPort()
                        && boundAddress.getAddress().isAnyLocalAddress());
    }
}
