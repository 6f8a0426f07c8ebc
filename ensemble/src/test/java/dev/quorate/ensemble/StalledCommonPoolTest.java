package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.RawClient;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JDK's common pool can stall for good after it has failed to start a thread, so a member must not need it. */
@Tag("integration")
class StalledCommonPoolTest {
    @Test
    void adminPortAnswers(@TempDir Path folder) throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        var stalled = new CountDownLatch(threads);
        var released = new Semaphore(0);
        try (var servers = new TestEnsemble(folder, 1)) {
            InetSocketAddress admin =
                    Objects.requireNonNull(servers.member(1).config().ports().admin());
            for (int i = 0; i < threads; i++) {
                ForkJoinPool.commonPool().execute(() -> {
                    stalled.countDown();
                    released.acquireUninterruptibly();
                });
            }
            stalled.await();

            // The JDK's HTTP client would need the pool.
            for (String request : new String[] {"GET /v1/status", "GET /metrics", "POST /v1/slow"}) {
                assertThat(RawClient.ask(
                                admin,
                                request + " HTTP/1.1\r\nHost: member\r\nAuthorization: Bearer token\r\n"
                                        + "Content-Length: 0\r\nConnection: close\r\n\r\n"))
                        .as(request)
                        .startsWith("HTTP/1.1 200");
            }
        } finally {
            released.release(threads);
        }
    }
}
