package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.HistoryRequest;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.wire.history.HistoryCodec;
import dev.quorate.ensemble.wire.history.HistoryPiece;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.wire.history.HistorySource;
import dev.quorate.ensemble.wire.history.HistoryUnavailableException;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@code POST /v1/history}, which streams a snapshot and the committed log after it from the member's disk. The
 * receiver replays them, so a backup costs the member neither heap nor time on the loop.
 *
 * <p>The member first commits a transaction that changes nothing, the <em>barrier</em>. The history up to the barrier
 * is committed, and contains every write that was acknowledged before the request.
 */
public final class HistoryRoute {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryRoute.class);
    private static final int MAX_STREAMS = 4;
    private static final int BARRIER_TIMEOUT_MS = 30_000;
    /** A check outside a multi fails without an effect, at every feature level. */
    private static final Command BARRIER = new Command.Check("", Command.ANY_VERSION);

    private final LoopGateway loop;
    private final AdminCommands commands;
    private final MembershipCommands.CommandSubmitter submitter;
    private final LongSupplier treeDigest;
    private final Histories histories;
    private final Semaphore streams = new Semaphore(MAX_STREAMS);

    /** Opens a range of the member's history. May block. */
    public interface Histories {
        HistorySource open(HistoryRange range) throws IOException;
    }

    /** Starts a successful response and returns its body. */
    public interface StreamReply {
        OutputStream begin(String contentType) throws IOException;
    }

    private record Barrier(long zxid, long digest) {}

    /**
     * @param commands checks the token
     * @param treeDigest called on the loop
     */
    public HistoryRoute(
            LoopGateway loop,
            AdminCommands commands,
            MembershipCommands.CommandSubmitter submitter,
            LongSupplier treeDigest,
            Histories histories) {
        this.loop = loop;
        this.commands = commands;
        this.submitter = submitter;
        this.treeDigest = treeDigest;
        this.histories = histories;
    }

    /** Handles one request on a thread of its own, which answers through exactly one of the replies. */
    public void post(String bearer, String body, AdminPages.Reply onError, StreamReply onSuccess) {
        Thread.ofVirtual().name("history").start(() -> {
            CommandResult error = commands.checkToken(bearer);
            if (error == null) {
                error = serveIfIdle(body, onSuccess);
            }
            if (error != null) {
                AdminCommands.send(error, onError);
            }
        });
    }

    /** Returns the error, or null if the response has begun. */
    private @Nullable CommandResult serveIfIdle(String body, StreamReply reply) {
        if (!streams.tryAcquire()) {
            return CommandResult.error(
                    503, "This member is already sending " + MAX_STREAMS + " histories: retry later");
        }
        try {
            return serve(AdminJson.readRequest(body.isBlank() ? "{}" : body, HistoryRequest.class), reply);
        } catch (MalformedBodyException malformed) {
            return CommandResult.badArguments(malformed.getMessage());
        } catch (LoopGateway.NoResponseException stalled) {
            return CommandResult.error(503, LoopGateway.NO_RESPONSE);
        } catch (HistoryUnavailableException unavailable) {
            return CommandResult.error(409, String.valueOf(unavailable.getMessage()));
        } catch (IOException unreadable) {
            LOG.warn("Cannot read the history for an admin client: {}", unreadable.toString());
            return CommandResult.error(500, "The member cannot read its history: " + unreadable.getMessage());
        } finally {
            streams.release();
        }
    }

    private @Nullable CommandResult serve(HistoryRequest request, StreamReply reply) throws IOException {
        MemberView view = loop.awaitView();
        if (!view.isServing()) {
            return CommandResult.error(503, "This member is not part of a quorum. " + view.notServingReason());
        }
        Barrier barrier = commitBarrier();
        if (barrier == null) {
            return CommandResult.error(504, "No quorum committed a transaction within " + BARRIER_TIMEOUT_MS + " ms");
        }
        long toZxid = Objects.requireNonNullElse(request.toZxid(), barrier.zxid());
        if (Long.compareUnsigned(toZxid, barrier.zxid()) > 0) {
            return CommandResult.error(
                    409, "The last committed zxid is " + Zxid.text(barrier.zxid()) + ", before " + Zxid.text(toZxid));
        }
        var range = new HistoryRange(
                toZxid,
                Objects.requireNonNullElse(request.toTimeMs(), HistoryRange.NO_LIMIT),
                Objects.requireNonNullElse(request.fromTimeMs(), HistoryRange.NO_LIMIT));
        try (HistorySource source = histories.open(range)) {
            stream(source, barrier, reply);
        }
        return null;
    }

    private @Nullable Barrier commitBarrier() {
        var applied = new CompletableFuture<@Nullable Barrier>();
        loop.await(() -> {
            submitter.submit(BARRIER, (zxid, outcome) -> applied.complete(new Barrier(zxid, treeDigest.getAsLong())));
            return true;
        });
        return applied.completeOnTimeout(null, BARRIER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    private static void stream(HistorySource source, Barrier barrier, StreamReply reply) {
        long startNs = System.nanoTime();
        try (OutputStream out = reply.begin(HistoryCodec.CONTENT_TYPE)) {
            long bytes = 0;
            HistoryPiece piece = read(source, out);
            while (!(piece instanceof HistoryPiece.End end)) {
                byte[] frame = HistoryCodec.encode(piece);
                out.write(frame);
                bytes += frame.length;
                piece = read(source, out);
            }
            var digest = end.zxid() == barrier.zxid() ? OptionalLong.of(barrier.digest()) : OptionalLong.empty();
            out.write(HistoryCodec.encode(new HistoryPiece.End(end.zxid(), digest)));
            LOG.info(
                    "Sent the history up to zxid {} to an admin client in {} ms: {} bytes",
                    Zxid.text(end.zxid()),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs),
                    bytes);
        } catch (IOException failure) {
            LOG.warn("Stopped sending the history to an admin client: {}", failure.getMessage());
        }
    }

    /** Reads the next piece, and tells the client if that fails. */
    private static HistoryPiece read(HistorySource source, OutputStream out) throws IOException {
        try {
            return source.next();
        } catch (IOException unreadable) {
            out.write(HistoryCodec.encodeError("The member cannot read its history: " + unreadable.getMessage()));
            throw unreadable;
        }
    }
}
