package dev.quorate.cli.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only one of two backups that finish at the same moment gets their common name. */
class DirectoryStoreTest {
    private static final int ROUNDS = 500;

    @Test
    void progressKnowsTheSizeOfABackup(@TempDir Path stored) throws IOException {
        Files.writeString(stored.resolve("a.qbk"), "12345");
        try (InputStream in = new DirectoryStore(stored).open("a.qbk")) {
            assertThat(SizedInput.totalBytes(in)).isEqualTo(5);
        }
    }

    @Test
    void concurrentBackupIsNotReplaced(@TempDir Path folder) throws Exception {
        var store = new DirectoryStore(folder);
        var written = new CyclicBarrier(2);
        try (var threads = Executors.newFixedThreadPool(2)) {
            for (int round = 0; round < ROUNDS; round++) {
                String name = round + BackupStore.SUFFIX;
                Callable<Boolean> backup = () -> {
                    try (BackupStore.Upload upload = store.create(name)) {
                        upload.readBack().close();
                        written.await(1, TimeUnit.MINUTES);
                        upload.commit();
                        return true;
                    } catch (FileAlreadyExistsException e) {
                        assertThat(e.getFile()).isEqualTo(store.locate(name));
                        return false;
                    }
                };
                var first = threads.submit(backup);
                var second = threads.submit(backup);
                assertThat(first.get()).as(name).isNotEqualTo(second.get());
            }
        }
        assertThat(folder.toFile().list()).hasSize(ROUNDS);
    }
}
