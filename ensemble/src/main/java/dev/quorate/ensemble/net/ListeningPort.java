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
 * Where this member is reached: as the config file says at the start, then as the configuration in force says. What is
 * connected stays so when that changes. Only the loop touches it.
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
     * @param whom who is reached by it, for people
     * @param sockets makes the socket that listens, and those of who connects
     */
    public ListeningPort(String whom, ServerBootstrap sockets, Executor loop) {
        this.whom = whom;
        this.sockets = sockets.option(ChannelOption.SO_REUSEADDR, true);
        this.loop = loop;
    }

    /**
     * @param address port 0 takes a free one
     * @return the address that is listened on
     * @throws IOException when the address is taken or is not one of this machine
     */
    public InetSocketAddress listen(InetSocketAddress address) throws IOException {
        var bound = sockets.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("can't listen for " + whom + " on " + address + ": " + bound.cause().getMessage(),
                    bound.cause());
        }
        listening = bound.channel();
        var local = (InetSocketAddress) bound.channel().localAddress();
        wanted = local;
        return local;
    }

    /**
     * The configuration names this address for this member: listens there too, and on the former one until that has
     * succeeded, where both can be.
     */
    public void follow(InetSocketAddress address) {
        var former = wanted;
        if (former == null || !covers(former, address)) {
            wanted = address;
            move(address);
        }
    }

    /** Follows to another port of the same address. */
    public void follow(int port) {
        var former = wanted;
        if (former != null && former.getPort() != port) {
            follow(new InetSocketAddress(former.getAddress(), port));
        }
    }

    /** 0 while nothing is listened on. */
    public int number() {
        var address = wanted;
        return address == null ? 0 : address.getPort();
    }

    /** From the thread that ends the process. */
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
     * Whether a socket that listens there must be closed before one can listen at {@code address}: all of a port
     * includes each part.
     */
    private static boolean excludes(InetSocketAddress listened, InetSocketAddress address) {
        return listened.getPort() == address.getPort() && address.getAddress().isAnyLocalAddress();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing depends on when the former port is closed
    private void moved(InetSocketAddress address, ChannelFuture bound) {
        if (bound.isSuccess()) {
            LOG.info("listens for {} on {}", whom, address);
            var former = listening;
            listening = bound.channel();
            if (former != null) {
                former.close();
            }
            if (closed) {
                bound.channel().close();
            }
        } else {
            LOG.warn("the configuration says that {} reach this member at {}, but it can't listen there: {}", whom,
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
