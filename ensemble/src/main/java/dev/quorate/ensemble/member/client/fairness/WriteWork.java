package dev.quorate.ensemble.member.client.fairness;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import org.jspecify.annotations.Nullable;

/** The <em>work</em> that a write causes on every member: its bytes, plus a fixed amount for each operation in it. */
final class WriteWork {
    /** Applying one operation takes about as long as copying and logging this many bytes. */
    static final long PER_OPERATION = 512;

    private WriteWork() {}

    static long of(long bytes, long operations) {
        return bytes + operations * PER_OPERATION;
    }

    /** Returns the work of a write that is not encoded yet. */
    static long estimate(Command write) {
        return switch (write) {
            case Command.Multi multi ->
                multi.ops().stream().mapToLong(WriteWork::estimate).sum();
            case Command.Create create -> of(create.path().length() + length(create.data()), 1);
            case Command.CreateIfNotExists conditional -> estimate(conditional.create());
            case Command.SetData set -> of(set.path().length() + length(set.data()), 1);
            case Command.Op op -> of(op.path().length(), 1);
            default -> PER_OPERATION;
        };
    }

    private static int length(@Nullable Bytes data) {
        return data == null ? 0 : data.length();
    }
}
