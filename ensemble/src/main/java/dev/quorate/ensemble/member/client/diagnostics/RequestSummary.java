package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import java.util.List;

/**
 * Describes a request without its data.
 *
 * <p>This first runs when a member is already slow. The JVM generates a class for each pattern switch and lambda, which can
 * silence a throttled leader for a second, so the common requests reach none.
 *
 * @param path that of the first operation; empty if there is none
 * @param bytes the length of all its paths and data
 */
record RequestSummary(String operation, String path, long bytes) {
    static RequestSummary of(Request request) {
        if (request instanceof Request.Write write) {
            return of(write.command());
        }
        if (request instanceof Request.ReadOp read) {
            return named(read, read.path(), 0);
        }
        if (request instanceof Request.MultiRead multi) {
            return ofReads(multi.ops());
        }
        return switch (request) {
            case Request.WriteMulti write ->
                ofWrites(write.multi().ops().stream().map(RequestSummary::of).toList());
            case Request.GetAcl read -> named(read, read.path(), 0);
            case Request.GetAllChildrenNumber read -> named(read, read.path(), 0);
            case Request.AddWatch watch -> named(watch, watch.path(), 0);
            case Request.Sync sync -> named(sync, sync.path(), 0);
            case Request.Malformed refused -> new RequestSummary("refused", "", 0);
            default -> named(request, "", 0);
        };
    }

    private static RequestSummary of(Command command) {
        if (command instanceof Command.SetData set) {
            return named(set, set.path(), set.data() == null ? 0 : set.data().length());
        }
        if (command instanceof Command.Create create) {
            return named(
                    create,
                    create.path(),
                    create.data() == null ? 0 : create.data().length());
        }
        if (command instanceof Command.CreateIfNotExists maybe) {
            return of(maybe.create());
        }
        if (command instanceof Command.Op op) {
            return named(op, op.path(), 0);
        }
        return named(command, command instanceof Command.SetAcl set ? set.path() : "", 0);
    }

    private static RequestSummary ofReads(List<Request.ReadOp> reads) {
        long bytes = 0;
        for (Request.ReadOp read : reads) {
            bytes += read.path().length();
        }
        return new RequestSummary(
                "multiRead",
                reads.isEmpty() ? "" : RequestSample.shorten(reads.getFirst().path()),
                bytes);
    }

    private static RequestSummary ofWrites(List<RequestSummary> parts) {
        return new RequestSummary(
                "multi",
                parts.isEmpty() ? "" : parts.getFirst().path(),
                parts.stream().mapToLong(RequestSummary::bytes).sum());
    }

    private static RequestSummary named(Object operation, String path, long dataBytes) {
        String type = operation.getClass().getSimpleName();
        return new RequestSummary(
                Character.toLowerCase(type.charAt(0)) + type.substring(1),
                RequestSample.shorten(path),
                path.length() + dataBytes);
    }
}
