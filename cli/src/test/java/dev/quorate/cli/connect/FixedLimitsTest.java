package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the tool names each fixed limit, with the value that a member has. */
@Tag("integration")
class FixedLimitsTest {
    private static String[] withAcl(int entries, String option, String... words) {
        Stream<String> acl = IntStream.rangeClosed(1, entries).mapToObj(i -> option + "=ip:192.0.2." + i + ":r");
        return Stream.concat(Stream.of(words), acl).toArray(String[]::new);
    }

    @Test
    void refusalNamesTheLimit(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            cli.ok("create", "--parents", "/d".repeat(500));
            cli.ok("create", "/" + "n".repeat(65_534));
            for (String path : new String[] {"/d".repeat(501), "/" + "n".repeat(65_535)}) {
                assertThat(cli.fails(ExitCode.USAGE, "create", path))
                        .contains("65,535 characters and 500 segments")
                        .hasSizeLessThan(300);
            }

            cli.ok(withAcl(250, "--acl", "create", "/a"));
            for (String[] words :
                    new String[][] {withAcl(251, "--acl", "create", "/b"), withAcl(251, "--set", "acl", "/d", "-y")}) {
                assertThat(cli.fails(ExitCode.USAGE, words))
                        .contains("has 251 entries", "at most 250")
                        .doesNotContain("schemes");
            }

            Cli user = cli.env("QUORATE_DIGEST_USER", "app");
            user.env("QUORATE_PASSWORD", "p".repeat(8100)).ok("ls");
            assertThat(user.env("QUORATE_PASSWORD", "p".repeat(8200)).fails(ExitCode.DENIED, "ls"))
                    .contains("8 KiB");
        }
    }
}
