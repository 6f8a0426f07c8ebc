package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.cli.Cli;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.ensemble.container.DataFolders;
import dev.quorate.ensemble.container.MissingFileGuard;
import dev.quorate.ensemble.container.Mounts;
import dev.quorate.ensemble.container.OwnImage;
import dev.quorate.ensemble.container.Volumes;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.MemberPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the import that a container prints for volumes with ZooKeeper's data, and starts members on the result. */
@Tag("integration")
class ImportAdviceTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void printedCommandImportsTheVolumes(int size) throws Exception {
        var servers = new ArrayList<ServerLine>();
        var serverLines = new ArrayList<String>();
        for (int id = 1; id <= size; id++) {
            new WrittenServer(folder.resolve("import/" + id)).create("/a").stop();
            if (size > 1) {
                serverLines.add(MemberPorts.allocate().serverLine(id).replaceFirst(";.*", ""));
                servers.add(ServerLine.parse(id, serverLines.getLast().replaceFirst(".*=", "")));
            }
        }
        Files.writeString(folder.resolve("import/secret"), "s".repeat(32));

        try (var members = new InProcessEnsemble(folder.resolve("members"), 0)) {
            var ports = Stream.generate(FreePorts::next).limit(size).toList();
            for (int id = 1; id <= size; id++) {
                var used = importAsAdvised(id, servers);
                MissingFileGuard.startWithoutFile(used.data(), servers.size());
                Files.writeString(used.data().resolve("myid"), id + "\n");
                members.start(
                        "member-" + id,
                        "dataDir=" + used.data(),
                        "dataLogDir=" + used.log(),
                        "clientPort=" + ports.get(id - 1),
                        String.join("\n", serverLines));
            }
            for (int port : ports) {
                assertThat(Trees.read(Trees.connect("127.0.0.1:" + port))).containsKey("/a");
            }
        }
    }

    private DataFolders importAsAdvised(int id, List<ServerLine> servers) throws IOException {
        var written =
                new WrittenServer(folder.resolve("data" + id)).create("/a").stop();
        var folders = new DataFolders(written.dataDir, folder.resolve("datalog" + id));
        var log = Files.createDirectories(folders.log().resolve("version-2"));
        Files.move(written.file("log.100000001"), log.resolve("log.100000001"));
        var mountInfo = "1 0 8:1 /data " + folders.data() + " rw\n2 0 8:1 /log " + folders.log() + " rw\n";
        var volumes = new Volumes(new Mounts(mountInfo), OwnImage.ENSEMBLE, warning -> {});

        var refusal = catchThrowableOfType(
                UnusableDataDirException.class,
                () -> volumes.check(volumes.choose(List.of(folders), null), false, id, servers));
        assertThat(refusal).hasMessageNotContaining("chmod");
        var command = String.valueOf(refusal.getMessage())
                .replaceFirst("(?s).*REGISTRY/tools:\\S+ ([^\n]*).*", "$1")
                .replace(" /import/", " " + folder.resolve("import") + "/")
                .replace("'", "");
        Files.createDirectory(folders.data().resolve("quorate"));
        Files.createDirectory(folders.log().resolve("quorate"));
        new Cli().ok(command.split(" ", -1));

        var used = volumes.check(volumes.choose(List.of(folders), null), false, id, servers);
        assertThat(used.log()).isEqualTo(folders.log().resolve("quorate"));
        return used;
    }
}
