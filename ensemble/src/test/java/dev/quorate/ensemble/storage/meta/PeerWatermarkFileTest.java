package dev.quorate.ensemble.storage.meta;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.storage.io.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the file of peer watermarks reads back what was written, and that corruption drops only the affected
 * records. A watermark records how far a peer's disk has advanced, so that a rollback can be detected.
 */
class PeerWatermarkFileTest {
    private static final DiskWatermark SECOND = new DiskWatermark(2, -22, 7, -70, 0x5_0000_0001L);
    private static final DiskWatermark THIRD = new DiskWatermark(3, 33, 1, 10, 0);

    @TempDir
    private Path dir;

    @Test
    void readReturnsTheLastWrite() throws IOException {
        assertThat(file().read()).isEmpty();
        file().write(List.of(SECOND, THIRD));
        assertThat(file().read()).containsExactly(SECOND, THIRD);
        file().write(List.of(THIRD));
        assertThat(file().read()).containsExactly(THIRD);
    }

    @Test
    void unchangedWatermarksAreNotWrittenAgain() throws IOException {
        PeerWatermarkFile file = file();
        file.write(List.of(SECOND));
        Files.delete(dir.resolve("lives"));
        file.write(List.of(SECOND));
        assertThat(dir).isEmptyDirectory();
    }

    /** A falsely high watermark would make a healthy member quarantine its data. */
    @Test
    void corruptionDropsOnlyTheAffectedRecords() throws IOException {
        file().write(List.of(SECOND, THIRD));
        Path path = dir.resolve("lives");
        byte[] whole = Files.readAllBytes(path);
        for (int at = 0; at < whole.length; at++) {
            boolean inFirst = at < whole.length / 2;
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            Files.write(path, flipped);
            assertThat(file().read()).containsExactly(inFirst ? THIRD : SECOND);
            Files.write(path, Arrays.copyOf(whole, at));
            assertThat(file().read()).isEqualTo(inFirst ? List.of() : List.of(SECOND));
        }
    }

    private PeerWatermarkFile file() {
        return new PeerWatermarkFile(new NioDisk(unusedNs -> {}), dir.toString());
    }
}
