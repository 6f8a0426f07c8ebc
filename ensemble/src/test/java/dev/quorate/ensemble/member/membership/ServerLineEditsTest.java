package dev.quorate.ensemble.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.meta.ServerLineFile;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what member 1 takes for an edit, across restarts. Letter N is the host of server N, and a dash is no line. */
class ServerLineEditsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "abc, abcde, abc, '[4, 5]'",
        "abcde, abc, abcde, '[4, 5]'",
        "abc, ab-d, abc, '[3, 4]'",
        "abc, axc, abc, [2]",
        "abc, '', abc, '[2, 3]'",
        "abc, abc, a--de, []",
        "abc, axc, axcd, []",
        "abc, 0bc, abc, []"
    })
    void editDiffersFromTheRecordAndTheConfiguration(String first, String next, String members, String edits)
            throws IOException {
        assertThat(start(first, committed(members), true)).isEmpty();
        assertThat(start(next, committed(members), true)).hasToString(edits);
        assertThat(start(next, committed(members), true))
                .as("after another restart")
                .hasToString(edits);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void editThatMatchedInSyncCanBeLeftBehind(boolean inSync) throws IOException {
        start("abc", committed("abc"), true);
        start("abcd", committed("abcd"), inSync);
        assertThat(start("abcd", committed("abc"), true).isEmpty()).isEqualTo(inSync);
    }

    @Test
    void undoingAnEditEndsIt() throws IOException {
        start("abc", committed("abcd"), true);
        assertThat(start("ab", committed("abcd"), true)).containsExactly(3);
        assertThat(start("abc", committed("abcd"), true)).isEmpty();
    }

    @Test
    void memberThatStartedAloneNeedsNoRecord() throws IOException {
        var alone = new Configuration(Zxid.of(1, 1), 3, 1, List.of(new ConfigMember(1, 7, true, "")), null);
        assertThat(start("abc", alone, true)).containsExactly(1, 2, 3);
        assertThat(start("a", alone, true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1=a:1", "\0\0\0", "x=y\nend\n"})
    void damagedRecordIsReplaced(String content) throws IOException {
        Files.writeString(folder.resolve("server-lines"), content);
        assertThat(start("abc", committed("ab"), true)).isEmpty();
        assertThat(start("abcd", committed("ab"), true)).containsExactly(4);
    }

    private List<Integer> start(String hosts, Configuration committed, boolean inSync) throws IOException {
        var file = new ServerLineFile(new NioDisk(), folder.toString(), () -> {});
        List<Integer> edits = new ServerLineEdits(1, lines(hosts), file).compare(committed, inSync);
        file.persist();
        return edits;
    }

    private static List<ServerLine> lines(String hosts) {
        return IntStream.range(0, hosts.length())
                .filter(i -> hosts.charAt(i) != '-')
                .mapToObj(i -> new ServerLine(i + 1, hosts.substring(i, i + 1), 1, 2, false, "", 3, "", 0))
                .toList();
    }

    private static Configuration committed(String hosts) {
        return new Configuration(
                9,
                3,
                9,
                lines(hosts).stream()
                        .map(line -> new ConfigMember(line.id(), 7, true, line.text()))
                        .toList(),
                null);
    }
}
