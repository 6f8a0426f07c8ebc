package dev.quorate.ensemble.auth;

import dev.quorate.ensemble.member.port.SaslAuthenticator;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Evaluates SASL tokens on worker threads, because an evaluation may read a keytab or a password file. */
public final class SaslService implements SaslAuthenticator, AutoCloseable {
    private static final int THREADS = 2;

    /** A connection has one token here at a time, but connections that close leave theirs behind. */
    private static final int MAX_QUEUED_TOKENS = 10_000;

    /** The limit on the size of the queued tokens. */
    private static final int MAX_QUEUED_BYTES = 16 << 20;

    private final SaslSettings settings;
    private final Executor loop;
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("sasl-", 1).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy()); // only after close()

    // Owned by the loop.
    private int queuedTokens;
    private long queuedBytes;

    /** @param loop runs the callbacks */
    public SaslService(SaslSettings settings, Executor loop) {
        this.settings = settings;
        this.loop = loop;
    }

    @Override
    public boolean isOffered(Tenants tenants) {
        return settings.passwords() != null || settings.kerberos() != null || !tenants.isEmpty();
    }

    @Override
    public Negotiation start(Tenants tenants) {
        var negotiation = new SaslNegotiation(settings, tenants);
        return (token, onResult) -> {
            if (queuedTokens >= MAX_QUEUED_TOKENS || queuedBytes >= MAX_QUEUED_BYTES) {
                loop.execute(() -> onResult.accept(new Overloaded()));
                return;
            }
            queuedTokens++;
            queuedBytes += token.length();
            workers.execute(() -> {
                Result result = negotiation.evaluate(token);
                loop.execute(() -> {
                    queuedTokens--;
                    queuedBytes -= token.length();
                    onResult.accept(result);
                });
            });
        };
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
