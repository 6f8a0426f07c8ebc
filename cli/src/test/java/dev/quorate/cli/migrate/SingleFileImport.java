package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.migrate.files.History;
import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Does what {@code quorate import --check} does, with all waivers, for a data directory that holds one file. */
final class SingleFileImport {
    private SingleFileImport() {}

    /** Returns why the file is refused as damaged, or null if it yields a tree. */
    static @Nullable String refusal(String name, byte[] content) throws IOException {
        Path directory = Files.createTempDirectory("zookeeper");
        Path file = Files.write(directory.resolve(name), content);
        try {
            History history = History.read(ServerFiles.list(directory, directory), new History.Waivers(true, true));
            assertThat(Compatibility.ofData(
                            history.state(), TreeConversion.convert(history.state(), history.lastZxid()), List.of()))
                    .doesNotContainNull();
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
