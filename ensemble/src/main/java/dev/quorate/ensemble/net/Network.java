package dev.quorate.ensemble.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The netty threads that all sockets of a member share. It uses epoll if available, otherwise NIO.
 *
 * <p>The first thread runs the loop and the peer links, so a proposal, acknowledgment or commit wakes only one thread
 * per member. Clients use the other threads, or the first if it is the only one.
 */
public final class Network implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Network.class);

    private final EventLoopGroup loopGroup;
    private final EventLoopGroup clients;
    private final boolean epoll;

    /** @param threads the number of threads, at least 1 */
    public Network(int threads) {
        this.epoll = Epoll.isAvailable();
        if (!epoll && System.getProperty("os.name").equals("Linux")) {
            LOG.warn(
                    "Running without epoll, so this member cannot limit the memory of sockets, or notice the failed host of"
                            + " a paused client. If {} has noexec, name another folder with -Dio.netty.native.workdir. The"
                            + " cause: {}",
                    System.getProperty("java.io.tmpdir"),
                    String.valueOf(Epoll.unavailabilityCause()));
        }
        this.loopGroup = group(1, "loop");
        this.clients = threads == 1 ? loopGroup : group(threads - 1, "net");
    }

    private EventLoopGroup group(int threads, String name) {
        IoHandlerFactory handlers = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name), handlers);
    }

    /** Returns the thread that the loop shares with the peer links. */
    public ScheduledExecutorService loop() {
        return loopGroup.next();
    }

    public EventLoop peers() {
        return loopGroup.next();
    }

    public EventLoopGroup clients() {
        return clients;
    }

    public Class<? extends ServerChannel> serverChannel() {
        return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public Class<? extends SocketChannel> clientChannel() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /**
     * Bounds what the kernel holds for an accepted socket whose peer does not read. Unlike a fixed send buffer, epoll's option
     * does not slow down a distant peer. Linux adds one segment of up to 64 KiB to it, and doubles the other option.
     */
    public ServerBootstrap limitUnsentBytes(ServerBootstrap server, int bytes) {
        return epoll
                ? server.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes / 2L)
                : server.childOption(ChannelOption.SO_SNDBUF, bytes / 2);
    }

    /** Closes all remaining channels and stops the threads. */
    @Override
    public void close() {
        var clientsStopped = clients.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS);
        loopGroup.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
        clientsStopped.awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
}
