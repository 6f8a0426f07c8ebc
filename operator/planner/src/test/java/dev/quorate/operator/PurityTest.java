package dev.quorate.operator;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the same input always gives the same decision, and that the command-line tool can compute it. */
@Tag("integration")
class PurityTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("dev.quorate.operator");
    /** Parsing a string uses these, and no I/O. */
    private static final DescribedPredicate<JavaClass> PARSING =
            belongToAnyOf(URI.class, URISyntaxException.class, IOException.class);

    /** Steps tell a refusal from other failures of their {@code ClusterApi}. */
    private static final DescribedPredicate<JavaClass> FAILED_CALL = belongToAnyOf(KubernetesClientException.class);

    @Test
    void onlyTheExecutionOfStepsKnowsTheApiServer() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..operator.execute..", "..operator.forecast..")
                .should()
                .dependOnClassesThat(FAILED_CALL.or(resideInAPackage("..operator.execute..")))
                .check(CLASSES);
    }

    @Test
    void plannerUsesNoClientClockThreadOrRandomness() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..operator.issuer..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "io.fabric8.kubernetes.client..",
                                "io.javaoperatorsdk..",
                                "java.net..",
                                "java.io..",
                                "java.nio.file..",
                                "java.util.concurrent..",
                                "java.security.SecureRandom",
                                "org.slf4j..")
                        .and(not(PARSING))
                        .and(not(FAILED_CALL)))
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.time.Clock")
                .orShould()
                .callMethodWhere(target(name("now")).and(target(owner(resideInAPackage("java.time..")))))
                .check(CLASSES);
    }

    /** The command-line tool has this jar without its optional library. */
    @Test
    void forecastNeedsNoLibraryThatThePluginLacks() {
        noClasses()
                .that()
                .resideInAPackage("..operator.forecast..")
                .should()
                .transitivelyDependOnClassesThat()
                .resideInAPackage("org.bouncycastle..")
                .check(CLASSES);
    }
}
