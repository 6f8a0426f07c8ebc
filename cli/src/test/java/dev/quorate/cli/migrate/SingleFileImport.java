package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.quorate.cli.migrate.files.History;
import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.ZooKeeperTreeWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Does what {@code quorate import} does before it writes, with all waivers, for a data directory that holds one file. */
final class SingleFileImport {
    private SingleFileImport() {}

    /** Returns why the file is refused as damaged, or null if it yields a tree. */
    static @Nullable String refusal(String name, byte[] content) throws IOException {
        Path directory = Files.createTempDirectory("zookeeper");
        Path file = Files.write(directory.resolve(name), content);
        try {
            History history = History.read(ServerFiles.list(directory, directory), new History.Waivers(true, true));
            var converted = new ByteArrayOutputStream();
            var result = TreeConversion.convert(history.state(), history.lastZxid(), List.of(), converted);
            assertThat(result.findings()).doesNotContainNull();
            assertThatNoException()
                    .isThrownBy(() ->
                            ZooKeeperTreeWriter.read(new ByteArrayInputStream(converted.toByteArray()), result.tree()));
            return null;
        } catch (CliException refused) {
            assertThat(refused.exitCode()).isEqualTo(ExitCode.DAMAGED);
            return refused.getMessage();
        } finally {
            Files.delete(file);
            Files.delete(directory);
        }
    }
}
