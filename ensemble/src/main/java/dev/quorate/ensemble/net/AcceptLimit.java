package dev.quorate.ensemble.net;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Limits the sockets of one or more listening channels. It closes a socket beyond the limit on the accepting thread,
 * because sockets that wait for a busy network thread hold descriptors too.
 */
@ChannelHandler.Sharable
public final class AcceptLimit extends ChannelInboundHandlerAdapter {
    private final Consumer<InetSocketAddress> onRefused;
    private final AtomicInteger open = new AtomicInteger();
    private volatile int max = Integer.MAX_VALUE;

    public AcceptLimit(Consumer<InetSocketAddress> onRefused) {
        this.onRefused = onRefused;
    }

    public int max() {
        return max;
    }

    public void setMax(int sockets) {
        max = sockets;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        var socket = (SocketChannel) accepted;
        if (open.incrementAndGet() > max) {
            open.decrementAndGet();
            onRefused.accept(socket.remoteAddress());
            socket.unsafe().closeForcibly(); // it has no event loop yet
        } else {
            socket.closeFuture().addListener(closed -> open.decrementAndGet());
            context.fireChannelRead(socket);
        }
    }
}
