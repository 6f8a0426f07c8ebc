package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the benchmark's settings for the big tree lift Quorate's tree size limit, which otherwise refuses the
 * znodes. The heap and the tree are scaled down.
 */
@Tag("integration")
class TreeContenderTest {
    /** With 1 KiB each, these znodes take more than a quarter of {@link #HEAP}. */
    private static final int ZNODES = 40_000;

    private static final String HEAP = "128m";

    @Test
    void treeMayExceedAQuarterOfTheHeap(@TempDir Path data) throws IOException, InterruptedException {
        var defaults = ProcessSettings.of(data, HEAP, List.of("-XX:TieredStopAtLevel=1"));
        assertThatThrownBy(() -> fill(defaults)).hasMessageContaining("of 40000 znodes were created");
        assertThat(fill(TreeContender.settingsFor(defaults, ZNODES).withHeap(HEAP)))
                .isGreaterThan(ZNODES);
    }

    private static int fill(ProcessSettings settings) throws IOException, InterruptedException {
        var quorate = new Side("Quorate", Product.QUORATE, System.getProperty("java.class.path"));
        try (Members members = Members.start(quorate, 1, settings)) {
            return Znodes.fill(members.clients().getFirst(), ZNODES, Znodes.data(Workload.LARGE));
        }
    }
}
