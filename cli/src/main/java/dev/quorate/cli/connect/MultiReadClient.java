package dev.quorate.cli.connect;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's client, plus the {@code multiRead} of ClickHouse Keeper, which Quorate offers too. ZooKeeper's own
 * {@code multiRead} returns a stat only together with the data, so the size of its reply is not known beforehand.
 *
 * <p>After {@link #askForMultiRead}, a member answers every {@code multiRead} of the connection in Keeper's format, which
 * {@link #multi} cannot decode. So do not pass reads to that method.
 */
public final class MultiReadClient extends ZooKeeper {
    private static final String FEATURE_FLAGS = "/keeper/feature_flags";
    private static final int FILTERED_LIST_AND_MULTI_READ_FLAGS = 0x80 | 0x40;
    private static final int FILTERED_LIST = 500;
    private static final byte ALL_CHILDREN = 0;

    /** A request that is queued while the client closes its connection fails too. */
    private static final int RECONNECT_TRIES = 3;

    private final String chroot;
    private @Nullable Boolean acceptsBatches;

    /** What a read returns. Each kind includes the stat. */
    public enum Kind {
        STAT(OpCode.exists),
        CHILDREN(FILTERED_LIST),
        DATA(OpCode.getData);

        private final int opcode;

        Kind(int opcode) {
            this.opcode = opcode;
        }
    }

    /** One operation of a multi-read. */
    public interface Read {
        Kind kind();

        String path();
    }

    /** @param stat null unless the code is OK */
    @SuppressWarnings("ArrayRecordComponent")
    public record Result(int code, @Nullable Stat stat, List<String> children, byte @Nullable [] data) {}

    MultiReadClient(
            String connectString, int sessionTimeoutMs, Watcher watcher, HostProvider hosts, ZKClientConfig config)
            throws IOException {
        super(connectString, sessionTimeoutMs, watcher, false, hosts, config);
        this.chroot = Chroot.of(connectString);
    }

    /** Returns the size of a path in a request, which includes the chroot. */
    public static int requestBytes(ZooKeeper client, String path) {
        return (client instanceof MultiReadClient own ? own.onServer(path) : path)
                .getBytes(StandardCharsets.UTF_8)
                .length;
    }

    private String onServer(String path) {
        return chroot.isEmpty() ? path : path.equals("/") ? chroot : chroot + path;
    }

    /**
     * Returns whether the server accepts requests as large as a batch of writes. It tells its {@code jute.maxbuffer} only by closing
     * the connection, so the first call tries a read of that size, and waits for a reconnect.
     */
    public synchronized boolean acceptsBatches(int bytes, String path) throws InterruptedException {
        if (acceptsBatches == null) {
            acceptsBatches = isAnswered(path + "x".repeat(Math.max(0, bytes - path.length())));
            for (int i = 0; !acceptsBatches && i < RECONNECT_TRIES; i++) {
                if (isAnswered(path)) {
                    break;
                }
            }
        }
        return acceptsBatches;
    }

    private boolean isAnswered(String path) throws InterruptedException {
        try {
            exists(path, false);
            return true;
        } catch (KeeperException e) {
            return e.code() != KeeperException.Code.CONNECTIONLOSS;
        }
    }

    /** Asks with a request that every server knows, because ZooKeeper closes the connection after an unknown one. */
    public void askForMultiRead(Consumer<Boolean> isOffered) {
        // A znode that a client has created at this path has a czxid.
        AsyncCallback.DataCallback callback = (code, path, context, flags, stat) -> isOffered.accept(flags != null
                && flags.length > 0
                && stat.getCzxid() == 0
                && (flags[0] & FILTERED_LIST_AND_MULTI_READ_FLAGS) == FILTERED_LIST_AND_MULTI_READ_FLAGS);
        send(OpCode.getData, new GetDataRequest(FEATURE_FLAGS, false), new GetDataResponse(), callback);
    }

    /** @param callback gets the code of the whole request and, if that is OK, a result for each read */
    public void multiRead(List<? extends Read> reads, BiConsumer<Integer, List<Result>> callback) {
        var exchange = new Exchange(reads);
        AsyncCallback.VoidCallback done = (code, path, context) -> callback.accept(code, exchange.results);
        send(OpCode.multiRead, exchange, exchange, done);
    }

    private void send(int opcode, Record request, Record response, AsyncCallback callback) {
        cnxn.queuePacket(
                new RequestHeader(0, opcode), new ReplyHeader(), request, response, callback, "/", "/", null, null);
    }

    /** Writes the request, and reads its reply. */
    private final class Exchange implements Record {
        private final List<? extends Read> reads;
        private final List<Result> results;

        Exchange(List<? extends Read> reads) {
            this.reads = reads;
            this.results = new ArrayList<>(reads.size());
        }

        @Override
        public void serialize(OutputArchive out, String tag) throws IOException {
            for (Read read : reads) {
                new MultiHeader(read.kind().opcode, false, -1).serialize(out, tag);
                out.writeBuffer(onServer(read.path()).getBytes(StandardCharsets.UTF_8), "path");
                out.writeBool(false, "watch");
                if (read.kind() == Kind.CHILDREN) {
                    out.writeByte(ALL_CHILDREN, "filter");
                }
            }
            new MultiHeader(OpCode.error, true, -1).serialize(out, tag);
        }

        @Override
        public void deserialize(InputArchive in, String tag) throws IOException {
            var header = new MultiHeader();
            for (Read read : reads) {
                header.deserialize(in, tag);
                if (header.getType() == OpCode.error) { // ZooKeeper's format, after a reconnect
                    results.add(new Result(in.readInt("error"), null, List.of(), null));
                } else if (header.getErr() != 0) {
                    results.add(new Result(header.getErr(), null, List.of(), null));
                } else {
                    results.add(result(read.kind(), in));
                }
            }
        }
    }

    private static Result result(Kind kind, InputArchive in) throws IOException {
        byte[] data = kind == Kind.DATA ? in.readBuffer("data") : null;
        int count = kind == Kind.CHILDREN ? in.readInt("count") : 0;
        List<String> children = count == 0 ? List.of() : new ArrayList<>();
        for (int i = 0; i < count; i++) {
            children.add(in.readString("name"));
        }
        var stat = new Stat();
        stat.deserialize(in, "stat");
        return new Result(0, stat, children, data);
    }
}
