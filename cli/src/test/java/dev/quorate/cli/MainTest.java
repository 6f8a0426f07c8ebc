package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tool's help, and its errors for bad arguments and unreachable servers. */
class MainTest {
    private final Cli cli = new Cli();

    @Test
    void printsHelpVersionAndCompletion() {
        assertThat(cli.ok().out()).contains("Usage: quorate", "status", "du");
        assertThat(cli.asPlugin().ok("--help").out()).contains("Usage: kubectl quorate", "restart");
        assertThat(cli.ok("--version").out()).matches("quorate \\d\\S+\n");
        assertThat(cli.ok("generate-completion").out()).contains("--recursive", "complete -F");
    }

    @Test
    void badArgumentsGetOneLineBeforeAnyConnection(@TempDir Path folder) throws IOException {
        Cli unconnected = unreachable();
        String empty = Files.writeString(folder.resolve("empty"), "\n").toString();
        String wide = Files.writeString(folder.resolve("wide"), "secret", StandardCharsets.UTF_16LE)
                .toString();
        Map<String, List<String>> cases = Map.ofEntries(
                Map.entry("Did you mean", List.of("staus")),
                Map.entry("not a znode path", List.of("get", "app")),
                Map.entry("\\x1b", List.of("get", "/\033[2J")),
                Map.entry("not a duration", List.of("ls", "--timeout", "5")),
                Map.entry("not a number from 1", List.of("du", "--depth", "0")),
                Map.entry("not a connect string", List.of("ls", "--server", "127.0.0.1:port")),
                Map.entry("expected HOST", List.of("status", "--endpoints", "ftp://127.0.0.1")),
                Map.entry("Give DATA", List.of("set", "/a")),
                Map.entry(
                        "no such file",
                        List.of("set", "/a", "-f", folder.resolve("absent").toString())),
                Map.entry("expected one entry", List.of("acl", "/a", "--set", "world:anyone:r,ip:10.0.0.1:w")),
                Map.entry("cannot be deleted", List.of("delete", "-r", "-y", "/")),
                Map.entry("needs the admin token", List.of("handover")),
                Map.entry("is empty", List.of("handover", "--token-file", empty)),
                Map.entry("save it as UTF-8", List.of("ls", "--sasl-user", "alice", "--password-file", wide)),
                Map.entry("no PEM block", List.of("ls", "--cacert", empty)),
                Map.entry("No password", List.of("ls", "--sasl-user", "alice")),
                Map.entry("no section Client", List.of("ls", "--jaas-config", empty)));

        cases.forEach((message, args) -> assertThat(unconnected.fails(ExitCode.USAGE, args.toArray(String[]::new)))
                .startsWith("Error: ")
                .contains(message)
                .hasLineCount(1));
    }

    @Test
    void textThatTheLocaleCouldNotDecodeIsRefused() {
        assertThat(unreachable().fails(ExitCode.USAGE, "create", "/a", "--acl", "sasl:j\uFFFDrgen:r"))
                .contains("Argument 4", "locale");
        assertThat(unreachable().env("QUORATE_PASSWORD", "s\uFFFDcret").fails(ExitCode.USAGE, "ls"))
                .contains("QUORATE_PASSWORD", "locale")
                .doesNotContain("cret");
    }

    @Test
    void decodedTextAndUnrelatedVariablesAreAccepted() {
        Cli other = cli.env("QUORATE_PASSWORD", "Grüße").env("PS1", "\uFFFD");
        assertThat(other.ok("--version").out()).startsWith("quorate ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h2", "-hello", "-h", "--help", "--help=true", "-ph", "-x"})
    void dataThatStartsWithADashIsNoRequestForHelp(String data) {
        assertThat(cli.fails(ExitCode.USAGE, "set", "/a", data)).contains("put -- before");
        assertThat(cli.fails(ExitCode.USAGE, "create", "/a", data, "--sequential"))
                .contains("put -- before");
        assertThat(cli.asPlugin().fails(ExitCode.USAGE, "set", "zk", "/a", data))
                .contains("put -- before");
    }

    @Test
    void onlyAWordOfItsOwnAsksForHelp() {
        assertThat(cli.fails(ExitCode.USAGE, "backup", "-h2.qbk")).contains("Unknown option '-h2.qbk'");
        for (String line : List.of("set -h", "set --help /a", "set /a x -h", "set /a -f data -h", "ls / -h")) {
            assertThat(cli.ok(line.split(" ", -1)).out()).startsWith("Usage: ");
        }
    }

    @Test
    void helpIsAlsoACommand() {
        for (Cli tool : List.of(cli, cli.asPlugin())) {
            assertThat(tool.ok("help").out()).isEqualTo(tool.ok("--help").out());
            assertThat(tool.ok("help", "get").out())
                    .isEqualTo(tool.ok("get", "--help").out());
        }
    }

    @Test
    void helpShowsWhichParametersAreOptional() {
        assertThat(cli.asPlugin().ok("restore", "--help").out()).contains("ENSEMBLE [BACKUP]");
        assertThat(cli.asPlugin().ok("status", "--help").out()).contains("[OPTIONS] [ENSEMBLE]");
        assertThat(cli.ok("restore", "--help").out()).contains("[OPTIONS] BACKUP");
    }

    @Test
    void helpGroupsTheCommands() {
        assertThat(cli.ok("--help").out())
                .containsSubsequence("Znodes:", " ls ", "Diagnosis:", " status ", "Backups:", " restore ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            stauts                     | Unknown command 'stauts'. Did you mean status?
            version                    | Did you mean --version, which prints
            snapshot save x            | Did you mean backup?
            help stauts                | Unknown command 'stauts'. Did you mean status?
            get app                    | Invalid value for PATH: 'app'
            ls app                     | Invalid value for PATH: 'app'
            get /a /b                  | Unexpected argument '/b'. See
            status a b                 | Unexpected argument 'a'. See
            backups --s3-endpoint=1:^  | '--s3-endpoint': expected a URL
            -s a get /b                | Unknown option '-s'. Did you mean -s, after the command?
            -server a get /b           | Unknown option '-server'. Did you mean --server, after the command?
            rm /a                      | Did you mean delete?
            put /a b                   | Did you mean set?
            ls -R /                    | Did you mean the command tree?
            ls / --json                | Did you mean -o json?
            status --endpoint=a        | Unknown option '--endpoint'. Did you mean --endpoints?
            status --server a          | Unknown option '--server'. Did you mean --endpoints, which takes the admin port?
            ls / --endpoints a         | Unknown option '--endpoints'. Did you mean --server, which takes the client port?
            defrag                     | Unknown command 'defrag'. See
            tenant a --max-znodes 1k   | '1k' is not a whole number
            tenant a --max-bytes 64m   | '64m' is not a size
            tenant a --max-bytes=-1    | '-1' is not a size
            ui --port 99999999999      | '99999999999' is out of range
            """)
    void mistakeGetsTheRightSuggestion(String line, String expected) {
        assertThat(unreachable().fails(ExitCode.USAGE, line.split(" ")))
                .contains(expected)
                .doesNotContain(" index ");
    }

    @Test
    void serverThatIsDownIsNamed() {
        assertThat(unreachable().fails(ExitCode.UNREACHABLE, "ls", "--timeout", "200ms"))
                .contains("No session with 127.0.0.1:");
        assertThat(unreachable().fails(ExitCode.UNREACHABLE, "status"))
                .contains("127.0.0.1:", "connection refused", "--endpoints or QUORATE_ENDPOINTS");
    }

    @Test
    void invalidTokenIsNotQuoted() {
        assertThat(unreachable().env("QUORATE_TOKEN", "hunter2\nmore").fails(ExitCode.USAGE, "handover"))
                .doesNotContain("hunter2");
    }

    @Test
    void pluginDoesNotFallBackToAnotherContext(@TempDir Path folder) throws IOException {
        String option = "--kubeconfig=" + unreachableKubeconfig(folder);

        assertThat(cli.asPlugin().fails(ExitCode.USAGE, "restart", "zk", "-y", option, "--context=tset"))
                .contains("no context tset");
        assertThat(cli.asPlugin().fails(ExitCode.USAGE, "ls", "/app", option)).contains("name of an Ensemble");
        assertThat(cli.asPlugin().fails(ExitCode.UNREACHABLE, "status", "zk", option))
                .contains("Kubernetes API server");
    }

    @Test
    void pluginBacksUpAndRestoresOnlyTheNamedEnsemble(@TempDir Path folder) throws IOException {
        Cli plugin = cli.asPlugin();
        String option = "--kubeconfig=" + unreachableKubeconfig(folder);
        String backup = folder.resolve("zk.qbk").toString();

        assertThat(plugin.fails(ExitCode.UNREACHABLE, "backup", "zk", backup, option))
                .contains("Kubernetes API server");
        assertThat(plugin.fails(ExitCode.UNREACHABLE, "inspect", "zk", "--deletes", option))
                .contains("Kubernetes API server");
        assertThat(plugin.fails(ExitCode.NOT_FOUND, "restore", "zk", backup, "--path=/app", option))
                .contains(backup + " does not exist");
        assertThat(plugin.fails(ExitCode.USAGE, "restore", "zk", backup, option))
                .contains("--path");
        for (String other : List.of(backup, "--path=/app", "--overwrite", "--backup=b", "--key-file=" + backup)) {
            assertThat(plugin.fails(ExitCode.USAGE, "restore", "zk", "--latest", other, "--yes", option))
                    .contains("Use either");
        }
        assertThat(plugin.fails(ExitCode.USAGE, "backup", "zk", backup, "--data-dir=" + folder, option))
                .contains("--data-dir");
    }

    @Test
    void dashIsRefusedWhereItIsNoStream() {
        for (String command : List.of(
                "backup -",
                "backups -",
                "inspect -",
                "restore - --path /app",
                "backup zk.qbk --result-file -",
                "export zk.qbk --to -",
                "get /app --password-file -",
                "report -")) {
            assertThat(cli.fails(ExitCode.USAGE, command.split(" ", -1)))
                    .as(command)
                    .contains("standard input or output", "./-");
        }
    }

    private static Path unreachableKubeconfig(Path folder) throws IOException {
        return Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test}}]
                clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]
                """.formatted(FreePorts.next()));
    }

    private Cli unreachable() {
        String address = "127.0.0.1:" + FreePorts.next();
        return cli.env("QUORATE_SERVER", address).env("QUORATE_ENDPOINTS", address);
    }
}
