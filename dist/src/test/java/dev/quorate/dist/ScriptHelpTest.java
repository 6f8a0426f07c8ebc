package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "some scripts need Linux")
class ScriptHelpTest {
    static List<String> scripts() throws IOException {
        try (var files = Files.list(Path.of("../bin"))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals("README.md"))
                    .toList();
        }
    }

    /** The copy has no sources, so a build would fail. */
    @ParameterizedTest
    @MethodSource("scripts")
    void helpNeedsNoBuild(String script, @TempDir Path folder) throws Exception {
        var result = new Shell(folder, Map.of())
                .attempt("cp -R \"$CHECKOUT/bin\" \"$CHECKOUT/pom.xml\" . && bin/" + script + " --help");

        assertThat(result.output()).containsPattern("(?m)^usage: ");
        // The server's exit code for any unknown option is released.
        assertThat(result.exitCode()).isEqualTo(script.equals("quorate-server") ? 2 : 0);
        assertThat(folder.resolve(".build.log")).doesNotExist();
    }
}
