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

    private final String whom;
    private final ServerBootstrap sockets;
    private final Executor loop;
    private volatile @Nullable InetSocketAddress wanted;
    private volatile @Nullable Channel listening;
    private volatile boolean closed;

    /**
     * @param audience "clients" or "members", for messages
     * @param bootstrap creates the server socket and the accepted channels
     */
    public ListeningPort(String whom, ServerBootstrap sockets, Executor loop) {
        this.whom = whom;
        this.sockets = sockets.option(ChannelOption.SO_REUSEADDR, true);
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
        var bound = sockets.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("Cannot listen for " + whom + " on " + address + ": " + bound.cause().getMessage(),
                    bound.cause());
        }
        listening = bound.channel();
        var local = (InetSocketAddress) bound.channel().localAddress();
        wanted = local;
        return local;
    }

    /**
     * Moves to the address, retrying until the bind succeeds. The old socket stays open until then, unless it conflicts
     * with the new address.
     */
    public void follow(InetSocketAddress address) {
        var former = wanted;
        if (former == null || !covers(former, address)) {
            wanted = address;
            move(address);
        }
    }

    /** Moves to another port of the same address. */
    public void follow(int port) {
        var former = wanted;
        if (former != null && former.getPort() != port) {
            follow(new InetSocketAddress(former.getAddress(), port));
        }
    }

    /** Returns the port number, or 0 if there is no address yet. */
    public int number() {
        var address = wanted;
        return address == null ? 0 : address.getPort();
    }

    /** Called by the shutdown thread. */
    public void close() {
        closed = true;
        var channel = listening;
        if (channel != null) {
            channel.close().awaitUninterruptibly();
        }
    }

    private void move(InetSocketAddress address) {
        if (closed || !address.equals(wanted)) {
            return;
        }
        var former = listening;
        if (former == null || !excludes((InetSocketAddress) former.localAddress(), address)) {
            open(address);
        } else {
            listening = null;
            former.close().addListener(closed -> loop.execute(() -> open(address)));
        }
    }

    private void open(InetSocketAddress address) {
        sockets.bind(address).addListener((ChannelFuture bound) -> loop.execute(() -> moved(address, bound)));
    }

    /**
     * Whether the bound socket must be closed first. A wildcard address conflicts with any address on the same port.
     */
    private static boolean excludes(InetSocketAddress listened, InetSocketAddress address) {
        return listened.getPort() == address.getPort() && address.getAddress().isAnyLocalAddress();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private void moved(InetSocketAddress address, ChannelFuture bound) {
        if (bound.isSuccess()) {
            LOG.info("Listening for {} on {}", whom, address);
            var former = listening;
            listening = bound.channel();
            if (former != null) {
                former.close();
            }
            if (closed) {
                bound.channel().close();
            }
        } else {
            LOG.warn("Cannot listen for {} on the configured address {}, retrying: {}", whom,
                    address, bound.cause().getMessage());
            sockets.config().group().schedule(() -> loop.execute(() -> move(address)), RETRY_MS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private static boolean covers(InetSocketAddress listened, InetSocketAddress address) {
        return listened.equals(address)
                || (listened.getPort() == address.getPort() && listened.getAddress().isAnyLocalAddress());
    }
}
