package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.ensemble.InProcessEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that other users cannot read the files that hold a whole tree. */
@Tag("integration")
class FileModesTest {
    @Test
    void onlyTheOwnerCanReadWhatTheToolWrites(@TempDir Path folder) throws Exception {
        Path backup = folder.resolve("backups/zk.qbk");
        Path exported = folder.resolve("exported");
        Path restored = folder.resolve("restored");
        Path log = folder.resolve("log");
        Path imported = folder.resolve("imported");
        var cli = new Cli();
        try (var ensemble = new InProcessEnsemble(folder.resolve("ensemble"), 1)) {
            ensemble.cli().ok(line("backup", backup));
            ensemble.stop(1);

            assertThat(modes(ensemble.dataDir(1))).allMatch(mode -> mode.endsWith("---"));
        }

        cli.ok(line("export", backup, "--to", exported));
        cli.ok(line("restore", backup, "--data-dir", restored, "--data-log-dir", log));
        cli.ok(line("import", "--from", exported, "--allow-no-log", "--data-dir", imported, "--allow-open-data"));

        for (Path directory : List.of(folder.resolve("backups"), exported, restored, log, imported)) {
            assertThat(modes(directory)).as("%s", directory).containsOnly("rwx------", "rw-------");
        }
    }

    private static List<String> modes(Path directory) throws IOException {
        var modes = new ArrayList<String>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.toList()) {
                modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)));
            }
        }
        return modes;
    }
}
