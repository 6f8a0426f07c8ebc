package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.Main;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.container.DataFolders;
import dev.quorate.ensemble.container.Mounts;
import dev.quorate.ensemble.container.OwnImage;
import dev.quorate.ensemble.container.Volumes;
import dev.quorate.ensemble.container.ZooKeeperImport;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Converts ZooKeeper's data as the drop-in image does at its start. */
@NeedsLinux
@Tag("integration")
class ZooKeeperImportTest {
    private static final String LOG = "log.100000001";
    private static final List<String> TOOL = Jvm.running(Main.class.getName());
    private static final List<String> FAILING_TOOL = List.of("false");

    private final List<ServerLine> servers = new ArrayList<>();

    @TempDir
    Path folder;

    private DataFolders folders;
    private Mounts mounts;

    @BeforeEach
    void writeZooKeepersData() throws IOException {
        var written = new WrittenServer(folder.resolve("data")).create("/a").stop();
        folders = new DataFolders(written.dataDir, folder.resolve("datalog"));
        var log = Files.createDirectories(folders.log().resolve("version-2"));
        Files.move(written.file(LOG), log.resolve(LOG));
        mountLogFrom("/log");
    }

    @Test
    void importThatWasKilledBeforeItsLastStepIsRepeatedAndACompleteOneIsNot() throws Exception {
        assertThatThrownBy(this::check).hasMessageContaining("set QUORATE_IMPORT_ZOOKEEPER=true");
        var used = start(TOOL);
        assertThat(used.log()).isEqualTo(folders.log().resolve("quorate"));
        var marker = Files.createFile(used.data().resolve(DataDirImport.MARKER));

        start(TOOL);
        assertThat(marker).doesNotExist();
        assertServes(start(FAILING_TOOL));
    }

    @Test
    void logOnAnAnonymousVolumeIsReadButNotWritten() throws Exception {
        mountLogFrom("/volumes/" + "a".repeat(64) + "/_data");
        var used = start(TOOL);
        assertThat(folders.log().resolve("quorate")).doesNotExist();
        assertThat(used.log()).isEqualTo(used.data());
        assertServes(used);
    }

    @Test
    void missingLogIsRefused() throws Exception {
        Files.delete(folders.log().resolve("version-2").resolve(LOG));
        assertThatThrownBy(() -> start(FAILING_TOOL))
                .hasMessageContainingAll("log is missing", "mount it on " + folders.log(), "--allow-no-log");
    }

    @Test
    void failedImportNamesItsCommand() {
        assertThatThrownBy(() -> start(FAILING_TOOL))
                .hasMessageContainingAll("exit code 1", "--entrypoint quorate IMAGE import --from " + folders.data());
    }

    @Test
    void serverOfAnEnsembleIsNotConvertedWhetherOrNotTheMembersAreListed() throws Exception {
        Files.writeString(folders.data().resolve("version-2/currentEpoch"), "1");
        assertThatThrownBy(() -> start(FAILING_TOOL)).hasMessageContaining("lists no members");
        servers.add(ServerLine.parse(1, "zk1:2888:3888"));
        assertThatThrownBy(this::check).hasMessageContaining("To convert it at the start");
        servers.add(ServerLine.parse(2, "zk2:2888:3888"));
        assertThatThrownBy(() -> start(FAILING_TOOL))
                .hasMessageContainingAll("converts only a single server", "--from /import/1", "--from /import/2");
    }

    private void mountLogFrom(String source) {
        mounts = new Mounts(
                "1 0 8:1 /data " + folders.data() + " rw\n2 0 8:1 " + source + " " + folders.log() + " rw\n");
    }

    private DataFolders start(List<String> tool) throws IOException {
        new ZooKeeperImport(mounts, folders, 1, servers).run(tool);
        return check();
    }

    private DataFolders check() throws IOException {
        var volumes = new Volumes(mounts, OwnImage.DROP_IN, warning -> {});
        return volumes.check(volumes.choose(List.of(folders), null), false, 1, servers);
    }

    private void assertServes(DataFolders used) throws Exception {
        try (var members = new InProcessEnsemble(folder.resolve("members"), 0)) {
            int port = FreePorts.next();
            members.start("member", "dataDir=" + used.data(), "dataLogDir=" + used.log(), "clientPort=" + port);
            try (var client = Trees.connect("127.0.0.1:" + port)) {
                assertThat(Trees.read(client)).containsKey("/a");
            }
        }
    }
}
