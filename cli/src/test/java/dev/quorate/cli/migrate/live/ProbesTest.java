package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.BadServer;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a server cannot hold up a probe. */
class ProbesTest {
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void replyThatNeverEndsIsCutOff() throws IOException {
        try (var server = BadServer.trickling("")) {
            assertThat(Probes.srvr(InetAddress.ofLiteral("127.0.0.1"), server.port())
                            .length())
                    .isLessThan(4096);
        }
    }
}
