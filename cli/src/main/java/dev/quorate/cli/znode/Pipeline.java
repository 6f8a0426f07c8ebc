package dev.quorate.cli.znode;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException;

/**
 * Keeps many asynchronous requests in flight, so that a large tree does not cost a round trip for each znode. Responses
 * are handled on the caller's thread, in the order of the requests.
 */
public final class Pipeline {
    /** Well below ZooKeeper's globalOutstandingLimit, so that other clients are not throttled. */
    private static final int WINDOW = 256;

    /** ZooKeeper's client has no timeout for an asynchronous request to a server that still answers pings. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

    private final BlockingQueue<Handler> responses = new LinkedBlockingQueue<>();
    private int inFlight;

    /** Handles one response. */
    public interface Handler {
        void handle() throws KeeperException, InterruptedException;
    }

    /** Starts one request. Its callback must pass exactly one handler to {@code done}. */
    public interface Request {
        void start(Consumer<Handler> done);
    }

    /** Throws the exception for a result code other than OK. */
    public static void check(int resultCode, String path) throws KeeperException {
        if (resultCode != KeeperException.Code.OK.intValue()) {
            throw KeeperException.create(KeeperException.Code.get(resultCode), path);
        }
    }

    /** Returns whether the znode was deleted by another client. */
    public static boolean isGone(int resultCode) {
        return resultCode == KeeperException.Code.NONODE.intValue();
    }

    public static boolean isDenied(int resultCode) {
        return resultCode == KeeperException.Code.NOAUTH.intValue();
    }

    public void send(Request request) throws KeeperException, InterruptedException {
        if (inFlight == WINDOW) {
            handleNext();
        }
        inFlight++;
        request.start(responses::add);
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    boolean hasResponse() {
        return !responses.isEmpty();
    }

    void handleNext() throws KeeperException, InterruptedException {
        inFlight--;
        Handler next = responses.poll(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (next == null) {
            throw new KeeperException.RequestTimeoutException();
        }
        next.handle();
    }

    public void finish() throws KeeperException, InterruptedException {
        while (!isIdle()) {
            handleNext();
        }
    }
}
