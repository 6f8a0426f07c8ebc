package dev.quorate.cli.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.cli.CliProcess;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.StubHttpServer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an endpoint that stands for all members, as a headless Service does. */
@Tag("integration")
class SharedEndpointTest {
    @Test
    void memberIsShownByItsOwnNameIfThatResponds(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1);
                var service = new StubHttpServer()) {
            var status = new ObjectMapper()
                    .readTree(new HttpEndpoint("http://" + ensemble.adminAddress(1), Duration.ofMinutes(1))
                            .send("GET", "/v1/status", "")
                            .body());
            ((ObjectNode) status.at("/members/0")).put("address", "zk-1.zk-members.ns.svc:2888:3888");
            service.on(
                    "/v1/status",
                    request -> StubHttpServer.respond(
                            request, 200, status.toString().getBytes(UTF_8)));
            int port = URI.create(service.url()).getPort();

            assertThat(status(folder, "zk-members zk-1.zk-members.ns.svc", port))
                    .contains("zk-1.zk-members.ns.svc:" + port)
                    .doesNotContain("zk-members:");
            assertThat(status(folder, "zk-members", port)).contains("zk-members:" + port);
        }
    }

    private static String status(Path folder, String knownHosts, int port) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + knownHosts + "\n");
        return CliProcess.run(
                ExitCode.OK, List.of("-Djdk.net.hosts.file=" + hosts), "status", "--endpoints", "zk-members:" + port);
    }
}
