package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.io.ThrowawayDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds {@link ThrowawayDisk} to the behavior of the real file system. */
class ThrowawayDiskTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void contentLastsAsLongAsItHasANameOrAReader(boolean throwaway, @TempDir Path folder) throws IOException {
        Disk disk = throwaway ? new ThrowawayDisk(folder) : new NioDisk();
        String dir = folder + "/dir";
        disk.createDirs(dir + "/sub");
        write(disk, dir + "/a", 1);
        write(disk, dir + "/b", 2);
        assertThatThrownBy(() -> disk.create(dir + "/a")).isInstanceOf(FileAlreadyExistsException.class);

        var replaced = disk.open(dir + "/a");
        disk.rename(dir + "/b", dir + "/a");
        assertThat(disk.list(dir)).containsExactly("a", "sub");
        assertThatThrownBy(() -> disk.open(dir + "/b")).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> disk.delete(dir)).isInstanceOf(DirectoryNotEmptyException.class);
        var deleted = disk.open(dir + "/a");
        disk.delete(dir + "/a");
        assertThat(replaced.size()).isEqualTo(1);
        assertThat(deleted.size()).isEqualTo(2);

        replaced.close();
        deleted.close();
        assertThatThrownBy(replaced::size).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(deleted::size).isInstanceOf(ClosedChannelException.class);
        disk.delete(dir + "/sub");
        disk.delete(dir);
        assertThat(disk.list(folder.toString())).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    private static void write(Disk disk, String path, int bytes) throws IOException {
        var file = disk.create(path);
        file.write(ByteBuffer.allocate(bytes), 0);
        file.close();
        file.close();
    }
}
