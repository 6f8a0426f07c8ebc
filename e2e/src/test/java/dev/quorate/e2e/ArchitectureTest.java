package dev.quorate.e2e;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the dependencies between packages, in the modules that have no such test of their own. */
class ArchitectureTest {
    @ParameterizedTest
    @ValueSource(strings = {"admin-api", "cli", "testing/sim", "testing/localcluster", "e2e"})
    void packagesHaveNoCycles(String module) {
        // The rule needs only the names of library classes.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        var classes = new ClassFileImporter().importPath(Path.of("..", module, "target", "classes"));
        slices().matching("dev.quorate.(**)").should().beFreeOfCycles().check(classes);
    }
}
