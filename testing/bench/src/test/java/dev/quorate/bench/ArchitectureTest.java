package dev.quorate.bench;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the packages of the benchmark. */
@Tag("integration")
class ArchitectureTest {
    @Test
    void packagesHaveNoCycles() {
        // The rule needs only the names of library classes.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        var classes = new ClassFileImporter().importPath(Path.of("target", "classes"));
        slices().matching("dev.quorate.(**)").should().beFreeOfCycles().check(classes);
    }
}
