package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.system.SystemRandom;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the sizes of the storage fit a small volume. */
class VolumeSizeTest {
    private static StorageSettings.Limits limits(long volumeBytes) {
        var volume = new VolumeSize(volumeBytes);
        return volume.limits(3, volume.reserveBytes(), 0);
    }

    @Test
    void largeVolumeKeepsTheDefaults() {
        assertThat(limits(1L << 30)).isEqualTo(StorageSettings.Limits.DEFAULT);
        assertThat(limits(Long.MAX_VALUE)).isEqualTo(StorageSettings.Limits.DEFAULT);
    }

    @Test
    void smallVolumeHasSpaceBesidesTheReserveAndTheKeptLog() {
        assertThat(limits(64 << 20))
                .isEqualTo(new StorageSettings.Limits(4 << 20, 1 << 20, 4096, 2 << 20, 3, 4 << 20, 16 << 20));
        assertThat(limits(5_000_001).allocateBytes()).isEqualTo(256 << 10);
    }

    /** Only measures the volume, and writes nothing to it. */
    @Test
    void reserveFollowsTheVolumeUnlessItIsSet(@TempDir Path folder) throws Exception {
        Optional<File> small = Stream.of("/dev/shm", "/dev", "/run/lock")
                .map(File::new)
                .filter(dir -> dir.getTotalSpace() > 0 && dir.getTotalSpace() < 256 << 20)
                .findFirst();
        assumeTrue(small.isPresent(), "This machine has no small volume");
        String lines = "clientPort=2181\ndataDir=" + folder + "\ndataLogDir=" + small.get() + "/not/yet\n";

        assertThat(reserveBytes(folder, lines)).isEqualTo(small.get().getTotalSpace() / 4);
        assertThat(reserveBytes(folder, lines + "quorate.diskReserveBytes=67108864"))
                .isEqualTo(64 << 20);
    }

    private static long reserveBytes(Path folder, String lines) throws Exception {
        var config = Config.load(Files.writeString(folder.resolve("zoo.cfg"), lines), Map.of(), null, new Properties());
        return ComponentSettings.storage(config, new SystemRandom()).limits().reserveBytes();
    }
}
