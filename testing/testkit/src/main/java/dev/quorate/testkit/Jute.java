package dev.quorate.testkit;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.IntFunction;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;

/** Encodes requests for a {@link RawClient} that sends many at once, at a fraction of the cost of ZooKeeper's client. */
public final class Jute {
    private Jute() {}

    /** Returns this many requests of one type, each with its length prefix. */
    public static byte[] frames(int count, int type, IntFunction<Record> body) throws IOException {
        var frames = new ByteArrayOutputStream();
        var out = new DataOutputStream(frames);
        var packet = new ByteArrayOutputStream();
        var archive = BinaryOutputArchive.getArchive(packet);
        for (int i = 0; i < count; i++) {
            packet.reset();
            packet.write(RawClient.request(i + 1, type));
            body.apply(i).serialize(archive, "request");
            out.writeInt(packet.size());
            packet.writeTo(out);
        }
        return frames.toByteArray();
    }
}
