package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Tenants;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;

/**
 * Prepares the reply to a large multiRead in slices, between which transactions are applied. A pass reads all
 * operations that have no current result. The next pass repeats those whose znodes have changed meanwhile, and the last
 * one runs in a single step.
 *
 * <p>Invariant: the reply equals that of an ordinary read at the moment of {@link #complete}. Only then are watches set.
 */
final class SlicedRead {
    private static final int SLICE_OPS = 1_024;
    private static final int SLICE_BYTES = SLICE_OPS * MultiReadResults.PART_BYTES;

    /** Paths are known by this many bits of their hash. A collision only repeats an operation. */
    private static final int PATH_MASK = (1 << 20) - 1;

    private final Request.MultiRead request;
    private final MultiReadResults results;
    private final Tenants tenants;
    private final int[] paths;

    /** The operations that this pass has yet to read. */
    private final BitSet unread;

    /** The operations that wait for the last step, because they set a watch. */
    private final BitSet watching = new BitSet();

    /** The paths whose znodes were changed, created or deleted since this pass began. */
    private final BitSet changedPaths = new BitSet();

    /** How many operations this pass had at its start. */
    private int passOps;

    SlicedRead(Request.MultiRead request, MultiReadResults results, Tenants tenants) {
        this.request = request;
        this.results = results;
        this.tenants = tenants;
        this.paths = new int[request.ops().size()];
        this.unread = results.allIndexes();
        this.passOps = paths.length;
    }

    /** A change of the tenants can change every result. */
    @SuppressWarnings("ReferenceEquality") // an equal request may be that of another client
    boolean isFor(Request.MultiRead other, Tenants current) {
        return other.ops() == request.ops() && current == tenants;
    }

    void onChanged(long pathHash) {
        changedPaths.set((int) pathHash & PATH_MASK);
    }

    /** Reads one slice. Returns true if it is time for {@link #complete}. */
    boolean advance() {
        long bytes = 0;
        for (int i = unread.nextSetBit(0); i >= 0 && !results.isTooLarge(); i = unread.nextSetBit(i + 1)) {
            if (bytes >= SLICE_BYTES) {
                return false;
            }
            bytes += read(i);
        }
        beginPass();
        // Writers that keep changing most of the znodes must not starve the read.
        boolean converges = unread.cardinality() <= passOps / 2;
        passOps = unread.cardinality();
        return results.isTooLarge() || passOps <= SLICE_OPS || !converges;
    }

    Response complete() {
        beginPass();
        unread.or(watching);
        return results.complete(unread);
    }

    private long read(int index) {
        unread.clear(index);
        Request.ReadOp op = request.ops().get(index);
        if (results.setsWatch(op)) {
            watching.set(index);
            return MultiReadResults.PART_BYTES;
        }
        byte[] path = op.path().getBytes(StandardCharsets.UTF_8);
        paths[index] = (int) Hash.path(path, path.length) & PATH_MASK;
        return results.read(index, op);
    }

    private void beginPass() {
        if (changedPaths.isEmpty()) {
            return;
        }
        for (int i = 0; i < paths.length; i++) {
            if (changedPaths.get(paths[i])) {
                unread.set(i);
            }
        }
        changedPaths.clear();
    }
}
