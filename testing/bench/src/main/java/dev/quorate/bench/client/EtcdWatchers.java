package dev.quorate.bench.client;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** etcd clients that watch one key. Their watches stay set. */
final class EtcdWatchers implements Watchers, GrpcChannel.Listener {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int BUFFER_BYTES = 2048;
    private static final int MAX_CONNECTING = 1_000;
    /** The watch is the first call of each connection. */
    private static final int WATCH_STREAM = 1;

    private final Selector selector = Selector.open();
    private final List<GrpcChannel> channels = new ArrayList<>();
    private final int count;
    private final String key;
    private final byte[] value;
    private int missingWatchMessages;
    private boolean writing;

    EtcdWatchers(int count, String key, byte[] value) throws IOException {
        this.count = count;
        this.key = key;
        this.value = value.clone();
    }

    @Override
    public void connect(Target target) throws IOException {
        for (int i = 0; i < count; i++) {
            await(() -> missingWatchMessages < MAX_CONNECTING);
            var channel = new GrpcChannel(target.member(i), selector, i, BUFFER_BYTES);
            channels.add(channel);
            EtcdRequests.watch(channel, key);
            channel.flush();
            missingWatchMessages++;
        }
    }

    @Override
    public void arm() throws IOException {
        await(() -> missingWatchMessages == 0 && !writing);
    }

    @Override
    public void writeAndAwaitNotifications(int writer) throws IOException {
        EtcdRequests.put(channels.get(writer), key, value);
        channels.get(writer).flush();
        writing = true;
        missingWatchMessages = count;
        await(() -> missingWatchMessages == 0);
    }

    private void await(BooleanSupplier done) throws IOException {
        long startNanos = System.nanoTime();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - startNanos > LIMIT_NANOS) {
                throw new IOException(missingWatchMessages + " watchers have no message from etcd after 60 s.");
            }
            Polling.once(selector, ready -> {
                GrpcChannel channel = channels.get((Integer) ready.attachment());
                channel.read(this);
                channel.flush();
            });
        }
    }

    @Override
    public void onMessage(int stream) {
        if (stream == WATCH_STREAM) {
            missingWatchMessages--;
        } else {
            writing = false;
        }
    }

    @Override
    public void onEnd(int stream) throws IOException {
        if (stream == WATCH_STREAM) {
            throw new IOException("etcd ended a watch.");
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (GrpcChannel channel : channels) {
            channel.close();
        }
    }
}
