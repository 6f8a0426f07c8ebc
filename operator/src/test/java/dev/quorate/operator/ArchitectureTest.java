package dev.quorate.operator;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the operator's packages. */
@Tag("integration")
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("dev.quorate.operator");

    /** Besides the steps, only statuses, Events and the Jobs of backups are written, each by the class that owns it. */
    @Test
    void observingCallsNothingThatWrites() {
        String writes =
                "create.*|update.*|patch.*|edit.*|accept|replace.*|delete.*|evict|scale|serverSideApply.*|\\w*Patch\\w*";
        noClasses()
                .that()
                .resideInAPackage("..operator.reconcile..")
                .and()
                .haveNameNotMatching(
                        ".*[.](\\w+Reconciler|StepRunner|TenantRevoker|FaultIsolation|StatusWrites|Events|BackupSchedule)([$].*)?")
                .should()
                .callMethodWhere(target(nameMatching(writes))
                        .and(target(
                                owner(resideInAnyPackage("io.fabric8.kubernetes.client..", "io.javaoperatorsdk..")))))
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(
                        ".*[.](\\w*Actuator|StepExecutor|RestoreJob|RestoreReporter|RoleLabels|PlanHintWriter|RemovedPvcLabels|PodReadiness|Events)")
                .check(CLASSES);
    }

    @Test
    void layersDependOnlyOnInnerLayers() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("main")
                .definedBy("dev.quorate.operator")
                .layer("reconcile")
                .definedBy("..reconcile..")
                .layer("act")
                .definedBy("..act..")
                .layer("plan")
                .definedBy("..plan..")
                .layer("desired")
                .definedBy("..desired..")
                .whereLayer("main")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("reconcile")
                .mayOnlyBeAccessedByLayers("main")
                .whereLayer("act")
                .mayOnlyBeAccessedByLayers("reconcile")
                .whereLayer("plan")
                .mayOnlyBeAccessedByLayers("act", "reconcile")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("dev.quorate.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}
