package dev.quorate.ensemble.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.container.FolderChoice.Fact;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which folders each image chooses. A changed row means that an existing container may not find its data.
 * {@link Volumes#check} may still refuse a choice, such as a log that is kept without its data.
 */
class FolderChoiceTest {
    private static final List<DataFolders> CANDIDATES =
            List.of(new DataFolders(Path.of("a"), Path.of("a-log")), new DataFolders(Path.of("b"), Path.of("b-log")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # kept      | other facts                    | log | operator's | drop-in
            # Without data, a volume decides, and otherwise the order.
                        |                                |     | a          | a
            b           |                                |     | b          | b
            b b-log     |                                |     | b b-log    | b b-log
            a b         |                                |     | a          | a
            b-log       |                                |     | b b-log    | b-log
            a-log b     |                                |     | a a-log    | b
                        | b:MOUNTED b-log:MOUNTED        |     | a          | b
            # Data decides among the volumes. Only the operator's image prefers it to a volume.
            a b         | b:MEMBER_DATA                  |     | b          | b
            a b         | b-log:ZOOKEEPER_DATA           |     | b          | b
            a b         | b/quorate:MEMBER_DATA          |     | b/quorate  | b/quorate
                        | b:MEMBER_DATA                  |     | b          | b
            a           | b:MEMBER_DATA                  |     | b          | a
            a b         | a:MEMBER_DATA b:ZOOKEEPER_DATA |     | refused    | refused
            b           | a:MEMBER_DATA b:ZOOKEEPER_DATA |     | refused    | b
            # Nothing moves when a volume is added or removed.
            a a-log     | a:MEMBER_DATA                  |     | a          | a
            a           | a:MEMBER_DATA a:SEPARATE_LOG   |     | a a-log    | a a-log
            a b b-log   | b-log:MEMBER_DATA              |     | a          | b-log
            a-log       | a:ZOOKEEPER_DATA               |     | a a-log    | a a-log
            # A configured log folder needs a volume too.
            a a-log log |                                | log | a log      | a log
            a a-log     |                                | log | a          | a
            log         |                                | log | a log      | log
            """)
    void foldersFollowVolumesAndData(
            @Nullable String kept, @Nullable String facts, @Nullable Path log, String operators, String dropIn) {
        var observed = new HashMap<Path, Set<Fact>>();
        for (var folder : words(kept)) {
            observed.put(Path.of(folder), EnumSet.of(Fact.MOUNTED, Fact.KEPT));
        }
        for (var fact : words(facts)) {
            var parts = fact.split(":");
            observed.computeIfAbsent(Path.of(parts[0]), folder -> EnumSet.noneOf(Fact.class))
                    .add(Fact.valueOf(parts[1]));
        }
        assertThat(Stream.of(OwnImage.ENSEMBLE, OwnImage.DROP_IN))
                .map(image -> used(new FolderChoice(observed), image, log))
                .containsExactly(operators, dropIn);
    }

    private static String used(FolderChoice choice, OwnImage image, @Nullable Path log) {
        try {
            var used = choice.choose(image, CANDIDATES, log).opened();
            return used.both().stream().map(Path::toString).collect(Collectors.joining(" "));
        } catch (UnusableDataDirException refused) {
            assertThat(refused).hasMessageStartingWith("Both a and b hold data");
            return "refused";
        }
    }

    private static List<String> words(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" "));
    }
}
