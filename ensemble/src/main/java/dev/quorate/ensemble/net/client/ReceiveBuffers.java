package dev.quorate.ensemble.net.client;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;

/**
 * Grants the kernel's receive buffers, which a container's memory limit includes. A buffer starts small, and grows while
 * its client fills it and the budget has room.
 *
 * <p>A buffer never shrinks. The kernel would drop what the client was already allowed to send, and TCP's retransmissions
 * would back off for longer than the client has waited.
 *
 * <p>This needs {@code SO_BUF_LOCK} of Linux 5.14. Other systems size the buffers themselves.
 */
final class ReceiveBuffers {
    /** Every connection gets this much, outside the budget. */
    private static final int MIN_BYTES = 4 << 10;

    /** A new connection gets this while the budget is hardly used. In a storm, so does the listener's whole backlog. */
    private static final int START_BYTES = 16 << 10;

    /** This is enough within a data center. */
    private static final int NEAR_BYTES = 128 << 10;

    /** Only the kernel's tuning can exceed {@code net.core.rmem_max}, whose default allows this much. */
    private static final int MAX_SET_BYTES = 256 << 10;

    /** A distant client's buffer grows until it allows this rate, about 500 Mbit/s. */
    private static final long BYTES_PER_US = 64;

    /** One step takes at most what is free divided by this, so small buffers can still grow when large ones cannot. */
    private static final int DISTANT_DIVISOR = 16;

    private static final int NEAR_DIVISOR = 256;

    private static final long MIN_ROUND_NS = 10_000_000;

    private static final ChannelOption<Integer> SO_BUF_LOCK = new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);
    private static final ChannelOption<Integer> WINDOW_CLAMP = new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", 6, 10);
    private static final int UNLOCKED = 0;
    private static final int LOCKED = 2;

    private final boolean supported = isSupported();
    private final long limitBytes;

    // This object's monitor guards these counts.
    private long freeBytes;
    private int tunedConnections;

    ReceiveBuffers(long limitBytes) {
        this.limitBytes = limitBytes;
        this.freeBytes = limitBytes;
    }

    private static boolean isSupported() {
        if (!Epoll.isAvailable()) {
            return false;
        }
        var probe = new EpollServerSocketChannel();
        try {
            return probe.config().setOption(SO_BUF_LOCK, UNLOCKED);
        } catch (ChannelException unknownOption) {
            return false;
        } finally {
            probe.unsafe().closeForcibly();
        }
    }

    /**
     * Accepted sockets inherit the listener's size, which Linux doubles. If it stayed locked, their windows could never
     * exceed 64 KiB.
     */
    ServerBootstrap newListener() {
        var listener = new ServerBootstrap();
        return supported
                ? listener.option(ChannelOption.SO_RCVBUF, START_BYTES / 2).option(SO_BUF_LOCK, UNLOCKED)
                : listener;
    }

    /** Takes over the buffer of an accepted socket. Call this before any other handler is added. */
    synchronized void addTo(Channel channel) {
        if (!supported) {
            return;
        }
        channel.pipeline().addLast(new Grant(channel));
        int startBytes = freeBytes > limitBytes / 16 * 15 ? START_BYTES : MIN_BYTES;
        Channel listener = channel.parent();
        try {
            if (listener.config().getOption(ChannelOption.SO_RCVBUF) != startBytes) {
                listener.config().setOption(ChannelOption.SO_RCVBUF, startBytes / 2);
                listener.config().setOption(SO_BUF_LOCK, UNLOCKED);
            }
        } catch (ChannelException closed) {
            // The port has moved since it accepted this socket.
        }
    }

    /** The buffer of one connection. It runs on the channel's thread. */
    private final class Grant extends ChannelInboundHandlerAdapter {
        private final Channel channel;
        private final long roundNs;
        private final long wantedBytes;
        private int bytes = MIN_BYTES;

        /** Whether the kernel may enlarge the buffer, which it does within a read. */
        private boolean tuned;

        private long roundStartNs = System.nanoTime();
        private long roundBytes;

        Grant(Channel channel) {
            this.channel = channel;
            TcpInfo info = TcpInfo.of(channel);
            long roundTripUs = info == null ? 0 : info.roundTripUs();
            this.roundNs = Math.max(MIN_ROUND_NS, roundTripUs * 1_000);
            this.wantedBytes = roundTripUs * BYTES_PER_US;
            channel.config().setOption(SO_BUF_LOCK, LOCKED);
            measure();
            channel.closeFuture().addListener(closed -> release());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            long nowNs = System.nanoTime();
            if (nowNs - roundStartNs > roundNs) {
                roundStartNs = nowNs;
                roundBytes = 0;
            }
            roundBytes += ((ByteBuf) message).readableBytes();
            // The kernel offers as little as half of the buffer, and a sender doubles its rate in each round.
            if (tuned || (roundBytes >= bytes / 4 && bytes < Math.max(NEAR_BYTES, wantedBytes))) {
                grow();
            }
            context.fireChannelRead(message);
        }

        private void grow() {
            synchronized (ReceiveBuffers.this) {
                if (bytes >= MAX_SET_BYTES) {
                    measure();
                    // One step of the kernel can quadruple each tuned buffer.
                    setTuned(bytes < wantedBytes && 4L * bytes * (tunedConnections + (tuned ? 0 : 1)) <= freeBytes);
                    return;
                }
                boolean isDistant = wantedBytes > Math.max(NEAR_BYTES, bytes);
                int nextBytes = Math.min(4 * bytes, isDistant ? MAX_SET_BYTES : NEAR_BYTES);
                if ((long) (nextBytes - bytes) * (isDistant ? DISTANT_DIVISOR : NEAR_DIVISOR) <= freeBytes) {
                    channel.config().setOption(ChannelOption.SO_RCVBUF, nextBytes / 2);
                    channel.config().setOption(WINDOW_CLAMP, nextBytes);
                    measure();
                }
            }
        }

        private void setTuned(boolean next) {
            if (next != tuned) {
                channel.config().setOption(SO_BUF_LOCK, next ? UNLOCKED : LOCKED);
                tunedConnections += next ? 1 : -1;
                tuned = next;
            }
        }

        private void measure() {
            int actualBytes = channel.config().getOption(ChannelOption.SO_RCVBUF);
            freeBytes -= actualBytes - bytes;
            bytes = actualBytes;
        }

        private void release() {
            synchronized (ReceiveBuffers.this) {
                freeBytes += bytes - MIN_BYTES;
                tunedConnections -= tuned ? 1 : 0;
            }
        }
    }
}
