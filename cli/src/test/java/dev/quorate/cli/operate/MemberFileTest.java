package dev.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the files of roles and images are read for {@code members --config}. */
class MemberFileTest {
    @TempDir
    Path folder;

    private List<String> resolve(String text, String committed) throws IOException {
        return new MemberFile(Files.writeString(folder.resolve("zoo.cfg"), text))
                .resolve(List.of(new MemberStatus.Member(1, "voter", committed, "7"))).stream()
                        .map(MemberFile.Wanted::address)
                        .toList();
    }

    @Test
    void linesAreReadAsTheServerReadsThem() throws IOException {
        String lines = "\uFEFFserver.1 = 0.0.0.0:1:2;3\r\n#server.2=x:1:2\r\nserver.3=c:1:2:observer;3;4\r\n";
        var expected = List.of("a:1:2:participant;a:3", "c:1:2:observer;c:3");
        assertThat(resolve(lines + "requireClientAuthScheme=sasl", "a:1:2:participant"))
                .isEqualTo(expected);
        Path dynamic = Files.writeString(folder.resolve("dynamic"), lines);
        assertThat(resolve("dynamicConfigFile=" + dynamic, "a:1:2:participant")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"clientPort=2181", "server.1=localhost:1:2", "server.1=0.0.0.0:1:2"})
    void standaloneMemberGetsNoAddressFromItsOwnFile(String text) throws IOException {
        assertThat(resolve(text, "")).containsExactly("");
    }

    @ParameterizedTest
    @CsvSource({
        "server.1=a:1:2 server.2=b, server.2=b is not understood",
        "server.1=0.0.0.0:1:2 server.2=b:1:2, host name of server.1",
        "server.2=b:1:2:observer, no server.N line of a voter"
    })
    void badLineIsNotTakenForARemoval(String lines, String message) {
        assertThatThrownBy(() -> resolve(lines.replace(' ', '\n'), ""))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(message);
    }
}
