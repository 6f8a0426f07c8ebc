package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.Loop;
import dev.quorate.ensemble.server.Server;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a server releases when it closes. */
@Tag("integration")
class ClosedServerTest {
    /** A client on a silent connection moves to another member only after two thirds of its session timeout. */
    @Test
    void clientsAreDisconnectedBeforeTheServerWaitsForItsDisk(@TempDir Path folder) throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "quorate.drainMs=0");
                var idle = new RawClient(ensemble.socketAddress(1));
                var writer = new RawClient(ensemble.socketAddress(1))) {
            idle.handshake();
            ensemble.disk(1).setStalled(true);
            writer.send(RawClient.connectRequest());
            await().atMost(LIMIT)
                    .until(() -> ensemble.observe(1).status().disk().queuedBytes() > 0);

            var closing = CompletableFuture.runAsync(() -> ensemble.stop(1));
            try {
                assertThat(idle.receive()).isNull();
                assertThat(closing).isNotDone();
            } finally {
                ensemble.disk(1).setStalled(false);
                assertThat(closing).succeedsWithin(LIMIT);
            }
        }
    }

    /** A member restarts within its process to quarantine or restore its data. The old tree must not stay in memory. */
    @Test
    void closedServerIsGarbage(@TempDir Path folder) throws Exception {
        try (var ensemble = new TestEnsemble(folder)) {
            WeakReference<Loop> closed = serveAndClose(ensemble, folder);
            await().atMost(LIMIT).until(() -> {
                System.gc();
                return closed.refersTo(null);
            });
        }
    }

    /** Returns the loop, which refers to the member and to which all other components refer. */
    private static WeakReference<Loop> serveAndClose(TestEnsemble ensemble, Path folder) throws Exception {
        var config = ensemble.load(
                "zoo.cfg",
                "dataDir=" + folder.resolve("data"),
                "clientPort=" + FreePorts.next(),
                "admin.serverPort=" + FreePorts.next());
        RunningMember member = ensemble.launch(config, NioDisk::new);
        try (Server server = member.server()) {
            member.awaitServing().publishedConfig();
            return new WeakReference<>(server.loop());
        }
    }
}
