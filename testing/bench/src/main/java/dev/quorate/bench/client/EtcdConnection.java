package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;

/** Sends a load's reads and writes to etcd. The keys are the znodes' paths. Replies arrive in any order. */
final class EtcdConnection implements Connection, GrpcChannel.Listener {
    private final Load.Mix mix;
    private final List<String> keys;
    private final byte[] value;
    private final SplittableRandom random;
    private final GrpcChannel channel;
    private final Map<Integer, Long> sentNanosByStream = new HashMap<>();
    private final Set<Integer> streamsWithMessage = new HashSet<>();
    /** The send times of the calls that have ended during the current read. */
    private final List<Long> endedSentNanos = new ArrayList<>();

    private int requestNumber;

    EtcdConnection(InetSocketAddress member, Selector selector, Load load, int number) throws IOException {
        this.mix = load.mix();
        this.keys = Znodes.paths(load.dataBytes());
        this.value = Znodes.data(load.dataBytes());
        this.random = new SplittableRandom(number);
        this.requestNumber = number;
        this.channel = new GrpcChannel(member, selector, this, load.bufferBytes());
    }

    @Override
    public int inFlight() {
        return sentNanosByStream.size();
    }

    @Override
    public void send(int count, long nowNanos) {
        for (int i = 0; i < count; i++) {
            String key = keys.get(random.nextInt(keys.size()));
            int stream = mix.isRead(++requestNumber)
                    ? EtcdRequests.get(channel, key)
                    : EtcdRequests.put(channel, key, value);
            sentNanosByStream.put(stream, nowNanos);
        }
    }

    @Override
    public void flush() throws IOException {
        channel.flush();
    }

    @Override
    public int receive(Histogram latencies, long nowNanos) throws IOException {
        endedSentNanos.clear();
        channel.read(this);
        endedSentNanos.forEach(sentNanos -> latencies.recordValue(nowNanos - sentNanos));
        return endedSentNanos.size();
    }

    @Override
    public void onMessage(int stream) {
        streamsWithMessage.add(stream);
    }

    @Override
    public void onEnd(int stream) throws IOException {
        Long sentNanos = sentNanosByStream.remove(stream);
        if (sentNanos == null || !streamsWithMessage.remove(stream)) {
            throw new IOException("etcd answered a request with an error.");
        }
        endedSentNanos.add(sentNanos);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
