package dev.quorate.bench.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;

/** Encodes and queues requests of etcd's v3 API. The field numbers are those of its {@code rpc.proto}. */
final class EtcdRequests {
    private static final int KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_SERIALIZABLE = 7;
    private static final int WATCH_CREATE = 1;
    private static final int LENGTH_DELIMITED = 2;

    private EtcdRequests() {}

    /** Returns the stream of the call. */
    static int put(GrpcChannel channel, String key, byte[] value) {
        return channel.call(
                "/etcdserverpb.KV/Put", field(withKey(key), PUT_VALUE, value).toByteArray(), false);
    }

    /** Reads from the member's own state, as ZooKeeper does, and returns the stream of the call. */
    static int get(GrpcChannel channel, String key) {
        ByteArrayOutputStream message = withKey(key);
        message.write(RANGE_SERIALIZABLE << 3);
        message.write(1);
        return channel.call("/etcdserverpb.KV/Range", message.toByteArray(), false);
    }

    /** Returns the stream of the call, which gets one message as a confirmation and one for each change. */
    static int watch(GrpcChannel channel, String key) {
        byte[] message = field(
                        new ByteArrayOutputStream(), WATCH_CREATE, withKey(key).toByteArray())
                .toByteArray();
        return channel.call("/etcdserverpb.Watch/Watch", message, true);
    }

    private static ByteArrayOutputStream withKey(String key) {
        return field(new ByteArrayOutputStream(), KEY, key.getBytes(US_ASCII));
    }

    private static ByteArrayOutputStream field(ByteArrayOutputStream message, int number, byte[] value) {
        message.write((number << 3) | LENGTH_DELIMITED);
        int length = value.length;
        for (; length >= 0x80; length >>>= 7) {
            message.write(length | 0x80);
        }
        message.write(length);
        message.writeBytes(value);
        return message;
    }
}
