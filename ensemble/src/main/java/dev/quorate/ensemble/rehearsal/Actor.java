package dev.quorate.ensemble.rehearsal;

import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.MemberSettings.ServerLine;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.storage.io.Exec;
import dev.quorate.ensemble.storage.FileStorage;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.tree.Levels;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.PeerSettings;
import dev.quorate.ensemble.zab.PeerView;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;

/** A member in the play, with one client. */
final class Actor {
    private static final int TICK_MS = 10;
    private static final int PEER_TIMEOUT_MS = 1000;
    private static final int SESSION_TIMEOUT_MS = 10_000;
    private static final String FOLDER = "data";
    private static final StorageSettings.Limits SMALL = new StorageSettings.Limits(1 << 16, 1 << 13, 512, 1 << 16,
            1, 1 << 16, 0);

    private final Time time;
    private final Queue<Runnable> inputs = new ArrayDeque<>();
    private final Links links;
    private final Visitor client = new Visitor();
    private final Member member;

    /** @param cast all links, to which it adds its own */
    Actor(int id, int members, List<Links> cast, Time time) throws IOException {
        this.time = time;
        links = new Links(id, cast, inputs);
        var random = new Draws(new Random(id));
        var storage = FileStorage.open(new MemoryDisk(), new Inline(inputs), inputs::add,
                new StorageSettings(FOLDER, FOLDER, id, "", "", false, SMALL, random::nextLong));
        var peers = PeerSettings.defaults(id, storage.identity().incarnation()).withPeerTimeoutMs(PEER_TIMEOUT_MS)
                .withConfigurations(TxnCodec::configuration);
        member = new Member(settings(id, members), peers, storage, links, time, random, (what, cause) -> {
            throw new IllegalStateException(what, cause);
        });
        storage.listen(member.disk());
        member.start();
    }

    private static MemberSettings settings(int id, int members) {
        List<ServerLine> lines = IntStream.rangeClosed(1, members).mapToObj(each -> new ServerLine(each, true,
                "127.0.0.%d:2888:3888:participant".formatted(each), "")).toList();
        return new MemberSettings(id, lines, "", "", SESSION_TIMEOUT_MS, SESSION_TIMEOUT_MS, PEER_TIMEOUT_MS / 10,
                PEER_TIMEOUT_MS, SESSION_TIMEOUT_MS, () -> Integer.MAX_VALUE, SESSION_TIMEOUT_MS, Integer.MAX_VALUE,
                Long.MAX_VALUE, new ReadLimits(1 << 20, 1000), false, port -> {}, "", Levels.KNOWN);
    }

    int id() {
        return links.id();
    }

    boolean leads() {
        PeerView view = member.status().peer();
        return view.role() == PeerView.RoleName.LEADING && view.inSync();
    }

    void handOver() {
        member.handOver("rehearsal");
    }

    void admitClient() {
        member.clients().onConnect(client, 0, SESSION_TIMEOUT_MS, 0, new byte[16]);
    }

    void write() {
        var write = new Request.Write(new Command.SetData("/", Bytes.utf8("x"), -1), Request.ReplyShape.WITH_STAT);
        member.clients().onRequests(client, List.of(new ClientRequest(client.nextXid(), write)));
    }

    boolean isServed() {
        return client.isServed();
    }

    /** What has arrived by now, as one batch of the loop. */
    void turn() {
        if (time.monotonicMs() % TICK_MS == 0) {
            member.tick();
        }
        for (int left = inputs.size(); left > 0; left--) {
            inputs.remove().run();
        }
        member.endBatch();
    }

    /** The log's thread is this one. */
    private record Inline(Queue<Runnable> inputs) implements Exec {
        @Override
        public void execute(Runnable task) {
            inputs.add(task);
        }

        @Override
        public void close() {}
    }

    private record Draws(Random random) implements RandomSource {
        @Override
        public long nextLong() {
            return random.nextLong();
        }

        @Override
        public void nextBytes(byte[] bytes) {
            random.nextBytes(bytes);
        }
    }
}
