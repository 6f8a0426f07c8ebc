package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/** Sends many requests to a member that may be slow to answer. */
final class BulkRequests {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    interface Sender {
        void send(int index, IntConsumer onResultCode);
    }

    private BulkRequests() {}

    /** Opens a session whose timeout outlasts the member's pauses. */
    static ZooKeeper connect(MemberProcess member) throws IOException {
        return ZooKeeperClients.connect(member.clientAddress(), 40_000, LIMIT);
    }

    /** Sends requests without waiting for each reply, and counts their results. */
    static Map<Code, Integer> sendAll(int count, int inFlight, Sender sender) throws InterruptedException {
        var results = new ConcurrentHashMap<Code, Integer>();
        var window = new Semaphore(inFlight);
        for (int i = 0; i < count; i++) {
            assertThat(window.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            sender.send(i, code -> {
                results.merge(Code.get(code), 1, Integer::sum);
                window.release();
            });
        }
        assertThat(window.tryAcquire(inFlight, LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return results;
    }

    /** Logs more than the members keep, with large writes that fail. Those are logged too. */
    static void logFailedWrites(ZooKeeper client, int inFlight) throws InterruptedException {
        var large = new byte[100_000];
        Sender write = (i, done) ->
                client.setData("/missing", large, -1, (code, path, context, stat) -> done.accept(code), null);
        assertThat(sendAll(3_000, inFlight, write)).containsOnlyKeys(Code.NONODE);
    }
}
