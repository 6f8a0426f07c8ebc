package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member whose config file has another client port than the ensemble publishes for it. */
@Tag("integration")
class ClientPortTest {
    private static final String ENSEMBLE_OF_ONE = "standaloneEnabled=false";

    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.quorate", Level.WARN);

    @AutoClose
    private final TestEnsemble servers;

    private final int otherPort = FreePorts.next();

    ClientPortTest(@TempDir Path folder) throws Exception {
        servers = new TestEnsemble(folder);
        for (int id = 1; id <= 3; id++) {
            servers.writeMyId("data" + id, id);
        }
    }

    @Test
    void editedPortIsServedBesideThePublishedOneUntilAReconfigMovesIt() throws Exception {
        startAndStopAlone();
        var member = servers.start("data1", line(1, otherPort), ENSEMBLE_OF_ONE).awaitServing();
        await().atMost(LIMIT).until(() -> serves(usualPort(1)) && serves(otherPort));
        log.awaitMessage("WARN", "port " + otherPort, "port " + usualPort(1));

        member.reconfig("{\"add\": [\"" + servers.serverLine(2).replace("participant", "observer") + "\"]}");
        assertThat(serves(usualPort(1)) && serves(otherPort)).isTrue();

        int movedPort = FreePorts.next();
        member.reconfig("{\"add\": [\"" + line(1, movedPort) + "\"]}");
        await().atMost(LIMIT).until(() -> serves(movedPort) && !serves(usualPort(1)) && !serves(otherPort));
    }

    @Test
    void publishedPortThatIsInUseIsReported() throws Exception {
        startAndStopAlone();
        try (var taken = new ServerSocket(usualPort(1), 1, InetAddress.getLoopbackAddress())) {
            servers.start("data1", line(1, otherPort), ENSEMBLE_OF_ONE).awaitServing();
            log.awaitMessage("port " + otherPort, "port " + taken.getLocalPort(), "cannot be opened");
            assertThat(serves(otherPort)).isTrue();
        }
    }

    @Test
    void typoInTheFileOfAGrowingMemberClosesNoPort() throws Exception {
        startAndStopAlone();
        servers.start("data1", servers.serverLine(1), servers.serverLine(2), line(3, otherPort));
        servers.start("data2", servers.serverLine(1), servers.serverLine(2), servers.serverLine(3));
        var third = servers.start("data3", servers.serverLine(1), servers.serverLine(2), servers.serverLine(3));
        await().atMost(LIMIT)
                .until(() -> third.observe().status().membership().voters().equals(List.of(1, 2, 3)));

        await().atMost(LIMIT).until(() -> serves(otherPort));
        assertThat(serves(usualPort(3))).isTrue();
    }

    private void startAndStopAlone() throws Exception {
        var member = servers.start("data1", servers.serverLine(1), ENSEMBLE_OF_ONE);
        assertThat(member.awaitServing().publishedConfig()).contains(":" + usualPort(1));
        servers.stop(member);
    }

    private int usualPort(int id) {
        return servers.socketAddress(id).getPort();
    }

    private String line(int id, int clientPort) {
        return servers.serverLine(id).replaceFirst("\\d+$", Integer.toString(clientPort));
    }

    private static boolean serves(int port) {
        return RawClient.mode(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) LIMIT.toMillis())
                .isPresent();
    }
}
