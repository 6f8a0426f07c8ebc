package dev.quorate.cli.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.RecordedStatus;
import dev.quorate.testkit.StubHttpServer;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tool against a member whose release is too old. */
class OldReleaseTest {
    @ParameterizedTest
    @ValueSource(strings = {"status", "level"})
    void memberIsRefusedWithTheWayOut(String command) throws IOException {
        byte[] status = RecordedStatus.of("0.8.0").getBytes(UTF_8);
        try (var member = new StubHttpServer()) {
            member.on("/v1/status", request -> StubHttpServer.respond(request, 200, status));

            assertThat(new Cli().fails(ExitCode.CONFLICT, command, "--endpoints", member.url()))
                    .contains("Member 1 runs release 0.8.0", "rolling upgrade to 0.9.0", "stop all members");
        }
    }
}
