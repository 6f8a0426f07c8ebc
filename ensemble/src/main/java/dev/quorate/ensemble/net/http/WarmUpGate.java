package dev.quorate.ensemble.net.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the first connections of a listening channel until another thread has loaded the classes that serve them. The
 * channel's thread may be the member's loop, where that would delay all clients. A port that is never used loads nothing.
 */
final class WarmUpGate extends ChannelInboundHandlerAdapter {
    private final Runnable warmUp;
    /** One batch of accepted connections at most. Later ones wait in the kernel's backlog. */
    private final List<Channel> held = new ArrayList<>();

    WarmUpGate(Runnable warmUp) {
        this.warmUp = warmUp;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
        held.add((Channel) connection);
        if (held.size() == 1) {
            context.channel().config().setAutoRead(false);
            var unused = CompletableFuture.runAsync(warmUp, Thread::startVirtualThread)
                    .whenCompleteAsync((done, failure) -> open(context), context.executor());
        }
    }

    private void open(ChannelHandlerContext context) {
        if (context.channel().isOpen()) {
            context.channel().config().setAutoRead(true);
            held.forEach(context::fireChannelRead);
            context.pipeline().remove(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // close() needs an event loop, which these channels do not have yet.
        held.forEach(connection -> connection.unsafe().closeForcibly());
        context.fireChannelInactive();
    }
}
