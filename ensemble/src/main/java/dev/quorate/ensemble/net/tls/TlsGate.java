package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.logging.LogText;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * A Netty handler that holds back a new connection until the TLS handshake is complete and the other side's certificate
 * is accepted. Later handlers see the connection become active only then, or only see it close. The gate then leaves
 * the pipeline.
 *
 * <p>The key exchange and the signatures run on the context's handshake threads, and the checks that may wait for the
 * network run on a virtual thread. The channel's thread, which may be the loop's, only moves the records.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
final class TlsGate extends ChannelInboundHandlerAdapter {
    /** Is set on a channel when its handshake is complete and accepted. */
    static final AttributeKey<List<X509Certificate>> CHAIN = AttributeKey.valueOf(TlsGate.class, "chain");

    /** A party that does not read must not delay the close of its connection. */
    private static final int CLOSE_NOTIFY_TIMEOUT_MS = 100;

    private final TlsContext tls;
    private final HostCheck hostCheck;
    private final int timeoutMs;
    private final Consumer<String> onFailure;
    private final InputShutdownDelay inputShutdown = new InputShutdownDelay();
    /** Data that arrived with the end of the handshake. Reading stops meanwhile, so this stays small. */
    private final List<Object> held = new ArrayList<>();

    private @Nullable ChannelHandlerContext context;
    private @Nullable SSLEngine engine;
    private @Nullable HandshakeTasks tasks;
    private @Nullable Future<?> timeout;
    private long extendedMs;
    /** Whether the gate has opened, or the connection has failed or closed. */
    private boolean decided;

    TlsGate(TlsContext tls, HostCheck hostCheck, int timeoutMs, Consumer<String> onFailure) {
        this.tls = tls;
        this.hostCheck = hostCheck;
        this.timeoutMs = timeoutMs;
        this.onFailure = onFailure;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelActive(ChannelHandlerContext unused) {
        timeout = context().executor().schedule(this::onTimeout, timeoutMs, TimeUnit.MILLISECONDS);
        context().flush(); // sends the first message of a dialed connection, which its engine has prepared
    }

    /** The time in which the handshake has waited for this member does not count. */
    private void onTimeout() {
        long owedMs = tasks == null ? 0 : tasks.busyMs() - extendedMs;
        if (owedMs > 0) {
            extendedMs += owedMs;
            timeout = context().executor().schedule(this::onTimeout, owedMs, TimeUnit.MILLISECONDS);
            return;
        }
        boolean attempted = engine != null;
        fail(
                (attempted ? "the TLS handshake did not complete" : "it sent nothing") + " within " + timeoutMs + " ms",
                attempted);
    }

    void startHandshake(SSLEngine started) {
        engine = started;
        if (!decided) {
            tls.onHandshakeStarted();
        }
        tasks = new HandshakeTasks(tls.handshakeThreads(), context().channel());
        var handler = new SslHandler(new OffloadingEngine(started), tasks) {
            // A handshake task can fail after the close. No handler is left then, and Netty logs a stack trace.
            @Override
            public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) throws Exception {
                if (failed.channel().isOpen()) {
                    super.exceptionCaught(failed, cause);
                }
            }
        };
        handler.setHandshakeTimeoutMillis(0); // the gate's timeout also covers the checks that follow
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_TIMEOUT_MS);
        context()
                .pipeline()
                .addBefore(context().name(), null, inputShutdown)
                .addBefore(context().name(), null, handler);
    }

    @Override
    public void channelRead(ChannelHandlerContext unused, Object message) {
        if (decided) {
            ReferenceCountUtil.release(message);
        } else {
            held.add(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext unused) {}

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext unused) {}

    @Override
    public void userEventTriggered(ChannelHandlerContext unused, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion) {
            if (completion.isSuccess()) {
                checkCertificate();
            } else {
                onError(completion.cause());
            }
        } else if (event instanceof ChannelInputShutdownEvent) {
            context().close(); // a TCP probe, which sent nothing
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
        onError(cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext unused) {
        decide();
        held.forEach(ReferenceCountUtil::release);
        held.clear();
        context().fireChannelInactive();
    }

    private void onError(Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            fail("it does not use TLS"); // the exception's message may hold the data
        } else if (cause instanceof IOException && !(cause instanceof SSLException)) {
            decide(); // the connection was lost
            context().close();
        } else {
            fail("the TLS handshake failed: " + describe(cause));
        }
    }

    private void checkCertificate() {
        var chain = presentedChain();
        if (chain.isEmpty()) {
            open(chain);
            return;
        }
        var channel = context().channel();
        var from = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        channel.config().setAutoRead(false);
        Thread.startVirtualThread(() -> {
            try {
                tls.checkStillValid(chain);
                hostCheck.check(chain.getFirst(), from);
                resume(() -> open(chain));
            } catch (GeneralSecurityException | RuntimeException refused) {
                resume(() -> fail("its certificate was refused: " + describe(refused)));
            }
        });
    }

    private void resume(Runnable task) {
        try {
            context().executor().execute(task);
        } catch (RejectedExecutionException shutDown) {
            // The network has stopped and has closed the channel.
        }
    }

    private List<X509Certificate> presentedChain() {
        try {
            return Arrays.stream(Objects.requireNonNull(engine).getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    private void open(List<X509Certificate> chain) {
        if (!decided) {
            context().channel().attr(CHAIN).set(chain);
            context().channel().config().setAutoRead(true);
            open();
            // The TLS handler may still hold data behind the handshake, which it decodes after this event.
            context().executor().execute(inputShutdown::release);
        }
    }

    /** Passes the connection on to the protocol. */
    void open() {
        if (decide()) {
            context().fireChannelActive();
            var messages = List.copyOf(held);
            held.clear();
            messages.forEach(context()::fireChannelRead);
            context().fireChannelReadComplete();
            context().pipeline().remove(this);
        }
    }

    /** @param reason must contain no unescaped text from the other side */
    void fail(String reason) {
        fail(reason, true);
    }

    private void fail(String reason, boolean attempted) {
        if (decide()) {
            tls.onHandshakeFailed(attempted);
            onFailure.accept(reason);
            // The TLS handler sends its alert after it has reported the failure.
            context().executor().execute(() -> context().close());
        }
    }

    /** Returns false if the outcome was already decided. */
    private boolean decide() {
        if (timeout != null) {
            timeout.cancel(false);
        }
        boolean first = !decided;
        if (first && engine != null) {
            tls.onHandshakeEnded();
        }
        decided = true;
        return first;
    }

    private static String describe(Throwable failure) {
        var root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        var refusal = Certificates.refusal(failure);
        return LogText.quote(refusal == null ? root.getMessage() : refusal);
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    /**
     * Keeps a half-close from the TLS handler until the gate is open. That handler would discard what it has not
     * decoded yet, such as a four-letter word that follows the handshake at once.
     */
    private static final class InputShutdownDelay extends ChannelDuplexHandler {
        private @Nullable ChannelHandlerContext context;
        private boolean shutDown;

        @Override
        public void handlerAdded(ChannelHandlerContext added) {
            context = added;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext unused, Object event) {
            shutDown |= event instanceof ChannelInputShutdownEvent;
        }

        /** The epoll transport fails if it is asked to read after the end of the input. */
        @Override
        public void read(ChannelHandlerContext reading) {
            if (!shutDown) {
                reading.read();
            }
        }

        void release() {
            if (context == null || context.isRemoved()) {
                return;
            }
            if (shutDown) {
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            } else {
                context.pipeline().remove(this);
            }
        }
    }
}
