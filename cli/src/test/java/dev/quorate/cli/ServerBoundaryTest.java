package dev.quorate.cli;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import dev.quorate.ensemble.config.JaasFile;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.system.ProcessText;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.wire.ImportCodec;
import dev.quorate.ensemble.zab.Zxid;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists the classes of the server that the CLI may use. For anything else, extend the package {@code offline}. */
@Tag("integration")
class ServerBoundaryTest {
    private static final String SERVER = "dev.quorate.ensemble";
    private static final String[] DATA_COMMANDS = {"dev.quorate.cli.backup..", "dev.quorate.cli.migrate.."};
    private static final String FILE_READERS = ".*\\.(MemberFile|JaasFiles)";
    private static final JavaClasses CLASSES = importClasses();

    private static JavaClasses importClasses() {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter().importPath(Path.of("target", "classes"));
    }

    private static DescribedPredicate<JavaClass> serverExcept(DescribedPredicate<JavaClass> allowed) {
        return resideInAPackage(SERVER + "..").and(DescribedPredicate.not(allowed));
    }

    @Test
    void backupAndMigrateUseOnlyTheOfflineApi() {
        var allowed = resideInAnyPackage(SERVER + ".offline", SERVER + ".tree.model")
                .or(belongToAnyOf(
                        Zxid.class, // pure arithmetic, which holds for ZooKeeper's zxids too
                        ZnodePaths.class, // the paths that the server accepts
                        ImportCodec.class, // the body of a request to /v1/migration
                        MemoryBudget.class, // the tree that a member holds with a memory limit
                        ConfigReview.class, // only the server's parser can judge a zoo.cfg
                        ConfigException.class));
        noClasses()
                .that()
                .resideInAnyPackage(DATA_COMMANDS)
                .should()
                .dependOnClassesThat(serverExcept(allowed))
                .check(CLASSES);
    }

    @Test
    void readersOfServerFilesUseOnlyTheParsers() {
        var allowed = belongToAnyOf(ConfigReview.class, ConfigException.class, ServerLine.class, JaasFile.class);
        noClasses()
                .that()
                .haveNameMatching(FILE_READERS)
                .should()
                .dependOnClassesThat(serverExcept(allowed))
                .check(CLASSES);
    }

    /** The CLI is released with the server, and shares its log format and its check of the locale. */
    @Test
    void otherPackagesUseOnlyTheProcessSetUp() {
        var allowed = belongToAnyOf(Logging.class, Logging.Level.class, Logging.Format.class, ProcessText.class);
        noClasses()
                .that()
                .resideOutsideOfPackages(DATA_COMMANDS)
                .and()
                .haveNameNotMatching(FILE_READERS)
                .should()
                .dependOnClassesThat(serverExcept(allowed))
                .check(CLASSES);
    }
}
