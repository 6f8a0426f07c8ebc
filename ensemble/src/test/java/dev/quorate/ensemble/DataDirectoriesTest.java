package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.storage.io.Disk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which data directories a member accepts at startup. It uses directories that a volume or a script has prepared,
 * and refuses those that hold ZooKeeper's data, are broken links or are not writable.
 */
@Tag("integration")
class DataDirectoriesTest {
    private static final String ANY_PORT = "clientPort=0";

    @TempDir
    private Path folder;

    @AutoClose
    private TestEnsemble servers;

    @BeforeEach
    void create() {
        servers = new TestEnsemble(folder);
    }

    @Test
    void preparedDirectoriesWithoutDataAreUsed() throws Exception {
        Files.createDirectories(folder.resolve("data/lost+found"));
        Files.createDirectories(folder.resolve("log/version-2"));
        Files.writeString(
                Files.createDirectories(folder.resolve("data/version-2")).resolve("currentEpoch"), "0");
        Files.createFile(folder.resolve("data/initialize"));
        servers.start("data", ANY_PORT, "dataLogDir=" + folder.resolve("log")).awaitServing();
    }

    @ParameterizedTest
    @CsvSource({"data, snapshot.0, dataDir", "data, log.1, dataDir", "log, log.100000001, dataLogDir"})
    void dataOfZooKeeperIsRefused(String directory, String file, String key) throws Exception {
        Files.createFile(Files.createDirectories(folder.resolve(directory + "/version-2"))
                .resolve(file));
        assertThatThrownBy(() -> servers.start("data", ANY_PORT, "dataLogDir=" + folder.resolve("log")))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContainingAll("ZooKeeper", "Set " + key, "quorate import --from '", "--from-log '");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/", "./data/.", "/data", "other/../data", "link"})
    void otherSpellingOfDataDirIsNoSeparateLogDirectory(String spelling) throws Exception {
        Files.createSymbolicLink(folder.resolve("link"), Files.createDirectory(folder.resolve("data")));
        var config = servers.load("data", ANY_PORT, "dataLogDir=" + folder + "/" + spelling);
        assertThat(config.get(Settings.DATA_LOG_DIR)).isEqualTo(config.get(Settings.DATA_DIR));
    }

    @Test
    void missingDirectoryWithDotsIsCreated() throws Exception {
        servers.start("data", ANY_PORT, "dataDir=" + folder + "/bin/../new/.", "dataLogDir=" + folder + "/new")
                .awaitServing();
        assertThat(folder.resolve("new/lock")).exists();
    }

    @Test
    void missingDirectoryIsRefusedWithoutAutocreate() {
        assertThatThrownBy(() -> servers.load("data", ANY_PORT, "datadir.autocreate=false"))
                .hasMessageContaining(folder.resolve("data") + " does not exist");
    }

    @Test
    void brokenLinkIsNamed() throws Exception {
        var link = Files.createSymbolicLink(folder.resolve("log"), folder.resolve("unmounted"));
        assertThatThrownBy(() -> servers.start("data", ANY_PORT, "dataLogDir=" + link))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining(link + " is not a directory");
    }

    @Test
    void directoryThatIsNotWritableIsNoDiskFailure() {
        assertThatThrownBy(() -> startOnFailingDisk(new AccessDeniedException("/data/lock")))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("Permission denied: /data/lock");
        assertThatThrownBy(() -> startOnFailingDisk(new FileSystemException("/data", null, "Read-only file system")))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("read-only");
        var fault = new FileSystemException("/data", null, "Input/output error");
        assertThatThrownBy(() -> startOnFailingDisk(fault)).isSameAs(fault);
    }

    /** File permissions would have no effect on a test that runs as root. */
    private void startOnFailingDisk(IOException failure) throws Exception {
        var disk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    throw failure;
                });
        servers.launch(servers.load("data", ANY_PORT), fsyncNs -> disk).server().close();
    }
}
