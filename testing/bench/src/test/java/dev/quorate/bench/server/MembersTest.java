package dev.quorate.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MembersTest {
    /** After Ctrl-C, the main thread and the shutdown hook both clean up. */
    @Test
    void secondCleanUpDoesNothing(@TempDir Path data) throws IOException {
        var quorate = new Side("Quorate", Product.QUORATE, System.getProperty("java.class.path"));
        var members = Members.launch(quorate, 1, ProcessSettings.of(data, "64m", List.of("-XX:TieredStopAtLevel=1")));
        members.close();
        members.close();
        assertThat(data).isEmptyDirectory();
    }
}
