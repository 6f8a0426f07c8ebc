package dev.quorate.localcluster.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScreenTest {
    @Test
    void closingErasesTheTableFromTheFirstColumnForGood() {
        var terminal = new ByteArrayOutputStream();
        var screen = new Screen(new PrintStream(terminal, true, UTF_8), true);
        screen.show(List.of(new Row("zk-1", "leader", "0x1", true)));
        terminal.reset();

        screen.close();
        screen.show(List.of(new Row("zk-1", "starting", "", true)));
        screen.print("Waiting");

        assertThat(terminal.toString(UTF_8)).isEqualTo("\r\u001b[2A\u001b[J");
    }
}
