package dev.quorate.ensemble.net.peer;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.timeout.IdleStateEvent;

/** Fires an {@link IdleStateEvent} when a connection has read nothing, or has sent nothing, for some time. */
final class IdleLinkHandler extends ChannelDuplexHandler {
    private final SilenceTimer reads;
    private final SilenceTimer writes;

    IdleLinkHandler(ChannelPipeline pipeline, long readerIdleMs, long writerIdleMs) {
        reads = timer(pipeline, readerIdleMs, IdleStateEvent.READER_IDLE_STATE_EVENT);
        writes = timer(pipeline, writerIdleMs, IdleStateEvent.WRITER_IDLE_STATE_EVENT);
    }

    private static SilenceTimer timer(ChannelPipeline pipeline, long periodMs, IdleStateEvent event) {
        EventLoop thread = pipeline.channel().eventLoop();
        return new SilenceTimer(
                thread, thread.ticker()::nanoTime, periodMs, () -> pipeline.fireUserEventTriggered(event));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        reads.start();
        writes.start();
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        reads.stop();
        writes.stop();
        context.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        reads.onActivity();
        context.fireChannelRead(message);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writes.onActivity();
        context.flush();
    }
}
