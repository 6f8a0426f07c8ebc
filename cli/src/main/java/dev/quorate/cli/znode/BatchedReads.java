package dev.quorate.cli.znode;

import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.MultiReadClient.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Reads many znodes with few round trips and bounded memory. Quorate gets multi-reads, and ZooKeeper gets pipelined single
 * requests. Results are handled on the caller's thread, in the order of the reads.
 */
public final class BatchedReads {
    /** The limit on the cost of a batch. The cost of a read is an estimate of its memory in bytes. */
    private static final long BATCH_COST = 1 << 20;

    private static final long WINDOW_COST = 16 * BATCH_COST;

    /** Limits a batch to 512 reads, which occupy a member for well under a millisecond. */
    private static final long MIN_COST = BATCH_COST / 512;

    /** Limits the paths of a batch to 128 KiB of ASCII, and to three times that in any case. */
    private static final long COST_PER_PATH_CHAR = 8;

    private final ZooKeeper zooKeeper;
    private final Pipeline pipeline = new Pipeline();
    private List<Read> unsent = new ArrayList<>();
    private long unsentCost;
    private long costInFlight;
    private @Nullable Boolean hasMultiRead;

    /** Handles the result of one read, which may be an error. It must not add reads to the same instance. */
    public interface Handler {
        void accept(Result result) throws KeeperException, InterruptedException;
    }

    private record Read(Kind kind, String path, long cost, Handler handler) implements MultiReadClient.Read {}

    public BatchedReads(ZooKeeper zooKeeper) {
        this.zooKeeper = zooKeeper;
    }

    /**
     * Adds a read, and may handle the results of earlier ones.
     *
     * @param expectedBytes an estimate of the data or of the names of the children
     */
    public void add(Kind kind, String path, long expectedBytes, Handler handler)
            throws KeeperException, InterruptedException {
        long cost = Math.max(MIN_COST, expectedBytes + COST_PER_PATH_CHAR * path.length());
        if (unsentCost + cost > BATCH_COST) {
            sendBatch();
        }
        unsent.add(new Read(kind, path, cost, handler));
        unsentCost += cost;
    }

    public void finish() throws KeeperException, InterruptedException {
        sendBatch();
        pipeline.finish();
    }

    boolean isIdle() {
        return unsent.isEmpty() && pipeline.isIdle();
    }

    /** Handles a response, or sends the partial batch. A response that has arrived may lead to reads that fill it. */
    void advance() throws KeeperException, InterruptedException {
        if (unsent.isEmpty() || pipeline.hasResponse()) {
            pipeline.handleNext();
        } else {
            sendBatch();
        }
    }

    private void sendBatch() throws KeeperException, InterruptedException {
        while (costInFlight > 0 && costInFlight + unsentCost > WINDOW_COST) {
            pipeline.handleNext();
        }
        List<Read> batch = unsent;
        costInFlight += unsentCost;
        unsent = new ArrayList<>();
        unsentCost = 0;
        if (batch.size() > 1 && zooKeeper instanceof MultiReadClient client && hasMultiRead(client)) {
            pipeline.send(done ->
                    client.multiRead(batch, (code, results) -> done.accept(() -> onBatch(batch, code, results))));
        } else {
            sendSingly(batch, pipeline);
        }
    }

    private boolean hasMultiRead(MultiReadClient client) throws KeeperException, InterruptedException {
        if (hasMultiRead == null) {
            var question = new Pipeline();
            question.send(done -> client.askForMultiRead(isOffered -> done.accept(() -> hasMultiRead = isOffered)));
            question.finish();
        }
        return Boolean.TRUE.equals(hasMultiRead);
    }

    private void onBatch(List<Read> batch, int code, List<Result> results)
            throws KeeperException, InterruptedException {
        if (code == KeeperException.Code.MARSHALLINGERROR.intValue()) {
            // The reply would exceed the member's limit.
            var singles = new Pipeline();
            sendSingly(batch, singles);
            singles.finish();
            return;
        }
        Pipeline.check(code, batch.getFirst().path());
        for (int i = 0; i < batch.size(); i++) {
            onResult(batch.get(i), results.get(i));
        }
    }

    private void sendSingly(List<Read> batch, Pipeline through) throws KeeperException, InterruptedException {
        for (Read read : batch) {
            through.send(done -> start(read, result -> done.accept(() -> onResult(read, result))));
        }
    }

    private void start(Read read, Consumer<Result> done) {
        switch (read.kind()) {
            case STAT ->
                zooKeeper.exists(
                        read.path(),
                        false,
                        (code, path, context, stat) -> done.accept(new Result(code, stat, List.of(), null)),
                        null);
            case CHILDREN ->
                zooKeeper.getChildren(
                        read.path(),
                        false,
                        (code, path, context, names, stat) ->
                                done.accept(new Result(code, stat, names == null ? List.of() : names, null)),
                        null);
            case DATA ->
                zooKeeper.getData(
                        read.path(),
                        false,
                        (code, path, context, data, stat) -> done.accept(new Result(code, stat, List.of(), data)),
                        null);
        }
    }

    private void onResult(Read read, Result result) throws KeeperException, InterruptedException {
        costInFlight -= read.cost();
        read.handler().accept(result);
    }
}
