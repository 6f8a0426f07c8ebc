package dev.quorate.testkit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.IntFunction;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/** Encodes packets for a {@link RawClient} with ZooKeeper's own classes. */
public final class Jute {
    private Jute() {}

    /** Returns the records one after another. */
    public static byte[] encode(Record... records) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (Record record : records) {
            record.serialize(BinaryOutputArchive.getArchive(bytes), "record");
        }
        return bytes.toByteArray();
    }

    public static byte[] request(int xid, int opcode, @Nullable Record body) throws IOException {
        var header = new RequestHeader(xid, opcode);
        return body == null ? encode(header) : encode(header, body);
    }

    /** Returns this many requests of one type, each with its length prefix. */
    public static byte[] frames(int count, int type, IntFunction<Record> body) throws IOException {
        var frames = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            frames.write(RawClient.framed(request(i + 1, type, body.apply(i))));
        }
        return frames.toByteArray();
    }
}
