package dev.quorate.ensemble.net.peer;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.timeout.IdleStateEvent;

/** Fires an event when a connection has read nothing, or has sent nothing, for some time. */
final class IdleLinkHandler extends ChannelDuplexHandler {
    /** The earlier stage of the silence that ends in {@code READER_IDLE}. */
    enum Silence {
        /** Repeats while it lasts. */
        LASTS,
        ENDS
    }

    private final SilenceTimer silence;
    private final SilenceTimer reads;
    private final SilenceTimer writes;
    private boolean isSilent;

    IdleLinkHandler(ChannelPipeline pipeline, long silentMs, long readerIdleMs, long writerIdleMs) {
        silence = timer(pipeline, silentMs, Silence.LASTS);
        reads = timer(pipeline, readerIdleMs, IdleStateEvent.READER_IDLE_STATE_EVENT);
        writes = timer(pipeline, writerIdleMs, IdleStateEvent.WRITER_IDLE_STATE_EVENT);
    }

    private static SilenceTimer timer(ChannelPipeline pipeline, long periodMs, Object event) {
        EventLoop thread = pipeline.channel().eventLoop();
        return new SilenceTimer(
                thread, thread.ticker()::nanoTime, periodMs, () -> pipeline.fireUserEventTriggered(event));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        silence.start();
        reads.start();
        writes.start();
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        silence.stop();
        reads.stop();
        writes.stop();
        context.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        isSilent |= event == Silence.LASTS;
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        silence.onActivity();
        reads.onActivity();
        if (isSilent) {
            isSilent = false;
            context.fireUserEventTriggered(Silence.ENDS);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writes.onActivity();
        context.flush();
    }
}
