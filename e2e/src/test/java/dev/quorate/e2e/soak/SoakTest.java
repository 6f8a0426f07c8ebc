package dev.quorate.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SoakTest {
    @TempDir
    Path folder;

    @Test
    @Tag("full")
    void oneRoundInjectsEveryFaultAndDrawsEveryResource() throws Exception {
        assertThat(soak("--minutes=0", "--pause-seconds=0")).isZero();

        assertThat(folder.resolve("soak.log"))
                .content()
                .contains(Stream.of(Faults.Kind.values()).map(Enum::name).toList())
                .contains("Round 1 is correct", "PASSED");
        var chart = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(folder.resolve(ResourceLog.CHART).toFile());
        assertThat(chart.getElementsByTagName("polyline").getLength()).isEqualTo(Resource.values().length + 4);
    }

    @Test
    void resultsOfAnEarlierRunAreNotOverwritten() throws Exception {
        Path log = Files.writeString(folder.resolve("soak.log"), "earlier");

        assertThat(soak()).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(log).hasContent("earlier");
    }

    @Test
    void failedBuildOfPorcupineIsNoViolationAndLeavesTheFolderEmpty(@TempDir Path emptyCheckout) {
        assertThat(soak(emptyCheckout)).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(folder).isEmptyDirectory();
    }

    private int soak(String... options) {
        return soak(Path.of(".."), options);
    }

    private int soak(Path checkout, String... options) {
        return new CommandLine(new Soak(checkout))
                .execute(Stream.concat(Stream.of("--folder=" + folder), Stream.of(options))
                        .toArray(String[]::new));
    }
}
