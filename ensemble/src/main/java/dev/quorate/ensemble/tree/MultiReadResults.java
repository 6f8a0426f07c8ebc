package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.Arrays;
import java.util.BitSet;

/** Collects the results of one multiRead, in any order, and limits the size of its reply. */
final class MultiReadResults {
    /** The maximum overhead of one result: a header, a length and a Stat. */
    static final int PART_BYTES = 9 + 4 + 68;

    /** What a child that a filter leaves out counts toward the size of the reply. */
    private static final int SKIPPED_CHILD_BYTES = 8;

    private final Request.MultiRead request;
    private final Caller caller;
    private final ReadLimits limits;
    private final ReadProcessor reads;
    private final Response.Part[] parts;
    private final BitSet refused = new BitSet();
    private long replyBytes;
    private long dataBytes;
    private long heapBytes = Response.FIXED_BYTES;
    private boolean tooLarge;

    MultiReadResults(Request.MultiRead request, Caller caller, ReadLimits limits, ReadProcessor reads) {
        this.request = request;
        this.caller = caller;
        this.limits = limits;
        this.reads = reads;
        this.parts = new Response.Part[request.ops().size()];
    }

    /** ZooKeeper ignores the watch flags in a multiRead. */
    boolean setsWatch(Request.ReadOp op) {
        return op.watch() && request.keeperDialect();
    }

    /**
     * Runs one operation, and replaces its earlier result. The size is checked each time, because a short request can
     * name one large znode many times.
     *
     * @return a measure of the work: the size of the result, without the data that it shares with its znode
     */
    long read(int index, Request.ReadOp op) {
        Response response = reads.readOp(setsWatch(op) ? op : withoutWatch(op), caller, limits);
        if (parts[index] != null) {
            count(parts[index].response(), -1);
        }
        count(response, 1);
        boolean asError = response instanceof Response.Failed && !request.keeperDialect();
        parts[index] = new Response.Part(asError ? Response.Kind.ERROR : kind(op), response);
        refused.set(index, response.refusal() != null);
        // Stop at an oversized list: it was expensive to build, and the request may repeat it many times.
        tooLarge |= response.refusal() instanceof Refusal.ReplyTooLarge
                || (index > 0 && replyBytes - Math.min(dataBytes, limits.spareBytes()) > limits.maxReplyBytes());
        return PART_BYTES + (response instanceof Response.Data ? 0 : contentBytes(response));
    }

    /** If so, the other operations need not run. */
    boolean isTooLarge() {
        return tooLarge;
    }

    /** Runs the operations with these indexes, and returns the reply. All others must have their results. */
    Response complete(BitSet indexes) {
        for (int i = indexes.nextSetBit(0); i >= 0 && !tooLarge; i = indexes.nextSetBit(i + 1)) {
            read(i, request.ops().get(i));
        }
        if (tooLarge) {
            return new Response.Failed(ErrorCode.MARSHALLING_ERROR, new Refusal.ReplyTooLarge(null));
        }
        Refusal refusal = refused.isEmpty()
                ? null
                : parts[refused.nextSetBit(0)].response().refusal();
        return new Response.Multi(Arrays.asList(parts), heapBytes, refusal);
    }

    BitSet allIndexes() {
        var all = new BitSet(parts.length);
        all.set(0, parts.length);
        return all;
    }

    private void count(Response response, int sign) {
        long contentBytes = contentBytes(response);
        replyBytes += sign * (PART_BYTES + contentBytes);
        dataBytes += response instanceof Response.Data ? sign * contentBytes : 0;
        heapBytes += sign * response.bytes();
    }

    private static Response.Kind kind(Request.ReadOp op) {
        return switch (op) {
            case Request.GetData get -> Response.Kind.GET_DATA;
            case Request.GetChildren get -> get.withStat() ? Response.Kind.FILTERED_LIST : Response.Kind.GET_CHILDREN;
            case Request.Exists exists -> Response.Kind.EXISTS;
        };
    }

    private static Request.ReadOp withoutWatch(Request.ReadOp op) {
        if (!op.watch()) {
            return op;
        }
        return switch (op) {
            case Request.Exists exists -> new Request.Exists(op.path(), false);
            case Request.GetData get -> new Request.GetData(op.path(), false);
            case Request.GetChildren get -> new Request.GetChildren(op.path(), false, get.withStat(), get.filter());
        };
    }

    /** A child that a filter left out counts too, so that the limit on the reply also bounds the work. */
    private static long contentBytes(Response response) {
        return switch (response) {
            case Response.Data read -> read.data() == null ? 0 : read.data().length();
            case Response.Children children -> children.names().packed().length();
            case Response.ChildrenWithStat children ->
                children.names().packed().length()
                        + (long) SKIPPED_CHILD_BYTES
                                * (children.stat().numChildren()
                                        - children.names().count());
            default -> 0;
        };
    }
}
