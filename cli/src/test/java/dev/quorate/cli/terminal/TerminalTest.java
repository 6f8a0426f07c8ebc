package dev.quorate.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how binary data is escaped, and that progress bars appear only on a terminal. */
class TerminalTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void bytesThatAreNotTextStayDistinguishable() {
        assertThat(SafeText.bytes(new byte[] {'a', (byte) 0xff, '\\', 'x', 0, (byte) 0xc3, (byte) 0xa9, (byte) 0xc3}))
                .isEqualTo("a\\xff\\\\x\\x00é\\xc3");
    }

    @Test
    void windowsLineEndsAreTextButALoneCarriageReturnIsNot() {
        assertThat(SafeText.isPlainText("a\tb\r\n".getBytes(StandardCharsets.UTF_8)))
                .isTrue();
        assertThat(SafeText.isPlainText("a\rb".getBytes(StandardCharsets.UTF_8)))
                .isFalse();
    }

    @Test
    void progressIsDrawnAndErasedOnATerminalOnly() {
        var pipe = new ByteArrayOutputStream();
        try (var hidden = terminal(pipe, Terminal.Device.PIPE).progress("Work", 10, Progress.Unit.ITEMS);
                var endless = terminal(err, Terminal.Device.TERMINAL)
                        .progress("Endless", Progress.UNKNOWN, Progress.Unit.BYTES);
                var shown = terminal(err, Terminal.Device.TERMINAL).progress("Work", 10, Progress.Unit.ITEMS)) {
            hidden.advance(5);
            endless.advance(3 << 20);
            shown.advance(5);
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThat(err.toString(StandardCharsets.UTF_8)).contains("50%", "3/? MiB"));
        }

        assertThat(err.toString(StandardCharsets.UTF_8)).endsWith("\r\033[K");
        assertThat(pipe.size()).isZero();
    }

    private static Terminal terminal(OutputStream err, Terminal.Device device) {
        return new Terminal(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                err,
                new Terminal.Devices(device, device, device),
                Map.of());
    }

    @Test
    void columnOfLongNamesStaysAligned() {
        var table = new Table("NAME", "SIZE");
        IntStream.range(0, 100).forEach(i -> table.row("dubbo%3A".repeat(50 + i), 1));
        assertThat(table.lines().skip(1).map(String::length).distinct()).hasSize(1);
    }
}
