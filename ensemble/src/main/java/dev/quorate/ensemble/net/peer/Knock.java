package dev.quorate.ensemble.net.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.TimeUnit;

/**
 * An empty connection that precedes an attempt of a {@link LinkReplacement} with TLS. A member of any release closes it
 * as soon as its loop runs, and a working link delivers something about then.
 *
 * <p>Invariant: a peer that is silent because it lacks CPU time pays for no TLS handshake.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every outcome ends with the close
final class Knock extends SimpleChannelInboundHandler<Object> {
    private final LinkReplacement replacement;
    private final int timeoutMs;
    private final Runnable attempt;
    private long connectedNs;

    /** @param attempt runs if the old link stays silent after the close */
    Knock(LinkReplacement replacement, int timeoutMs, Runnable attempt) {
        this.replacement = replacement;
        this.timeoutMs = timeoutMs;
        this.attempt = attempt;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connectedNs = System.nanoTime();
        replacement.onStepStarted(); // lasts beyond the close, until the grace has ended
        ((DuplexChannel) context.channel()).shutdownOutput();
        context.executor().schedule(() -> context.close(), timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** A peer that does not use TLS yet sends its hello. */
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object ignored) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        long graceMs = replacement.graceMs(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - connectedNs));
        context.executor().schedule(this::onGraceEnded, graceMs, TimeUnit.MILLISECONDS);
    }

    private void onGraceEnded() {
        replacement.onStepEnded();
        if (replacement.needsAttempt()) {
            attempt.run();
        }
    }
}
