package dev.quorate.e2e.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the YAML files of the suites without running a suite. */
@Tag("smoke")
class SuiteListsTest {
    private final Checkout checkout = new Checkout(Path.of(".."));
    private final List<Suite> suites;

    SuiteListsTest() throws IOException {
        suites = Suite.readAll(checkout.sources());
    }

    @Test
    void eachDifferenceNamesARowOfTheCompatibilityPage() throws IOException {
        var rows = Files.readAllLines(checkout.root().resolve("docs/reference/compatibility.md")).stream()
                .dropWhile(line -> !line.equals("## Differences"))
                .filter(line -> line.startsWith("| "))
                .map(line -> line.split("\\|")[1].strip().replaceAll("\\[(.*?)]\\(.*?\\)", "$1"))
                .toList();
        assertThat(suites.stream().flatMap(suite -> suite.differences().stream()))
                .isNotEmpty()
                .allSatisfy(difference -> {
                    assertThat(difference.row()).isIn(rows);
                    assertThat(difference.failure()).isNotBlank();
                });
    }

    @Test
    void whatDoesNotCountHasAReason() {
        for (var suite : suites) {
            assertThat(suite.exclusions()).allSatisfy(exclusion -> {
                assertThat(exclusion.reason()).isNotBlank();
                assertThat(exclusion.failure()).isNotBlank();
            });
            assertThat(suite.leftOut()).allMatch(entry -> !entry.reason().isBlank());
        }
    }

    @Test
    void entriesNameClassesThatRun() {
        for (var suite : suites) {
            var classes = suite.classes().stream().map(TestClass::simpleName).toList();
            var tests = suite.expectations().stream()
                    .flatMap(expectation -> expectation.tests().stream())
                    .toList();
            assertThat(tests).doesNotHaveDuplicates().allMatch(test -> classes.contains(test.split("#")[0]));
            assertThat(classes).containsAll(suite.shortPart());
            assertThat(classes).containsAll(suite.classFlags().keySet());
        }
    }

    /** The simple name selects a class, and names its folder of results. */
    @Test
    void simpleNamesAreUnique() {
        assertThat(suites.stream().flatMap(suite -> suite.classes().stream()).map(TestClass::simpleName))
                .doesNotHaveDuplicates();
    }

    @Test
    void publishedClassMustRunOrBeLeftOut() {
        var published = List.of("test.StatTest", "server.DataTreeTest", "ServerConfigTest", "NewTest");
        assertThatIllegalStateException()
                .isThrownBy(() -> suites.getFirst().checkAccountsFor(published))
                .withMessageEndingWith("[NewTest]");
    }
}
