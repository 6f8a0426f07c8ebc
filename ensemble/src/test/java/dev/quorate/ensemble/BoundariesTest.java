package dev.quorate.ensemble;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.net.peer.Dial;
import dev.quorate.ensemble.net.peer.HandshakeAction;
import dev.quorate.ensemble.net.peer.PeerAdmission;
import dev.quorate.ensemble.net.peer.PeerHandshake;
import dev.quorate.ensemble.server.Server;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the architecture of the server with ArchUnit: packages are layered and have no cycles, {@code zab} and
 * {@code tree} use no I/O, clock, thread or randomness, and only network code uses Netty channels.
 */
@Tag("integration")
class BoundariesTest {
    private static final String ROOT = "dev.quorate.ensemble";
    private static final String CLIENT = ROOT + ".member.client";
    private static final JavaClasses CLASSES = importClasses();

    /** A layer may use only those of lower rows. A layer's name lists its packages, and every package needs a layer. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("offline"),
            List.of("root server startcache config container lifecycle system"),
            List.of("net", "storage", "admin", "auth", "audit"),
            List.of("member"),
            List.of("wire"),
            List.of("tree"),
            List.of("zab"),
            List.of("settings logging", "metrics"));

    /** The rules need only the names of library classes, so those classes are not imported. */
    private static JavaClasses importClasses() {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter().importPath(Path.of("target", "classes"));
    }

    @Test
    void dependenciesPointInward() {
        var rule = layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .ensureAllClassesAreContainedInArchitecture();
        var higher = new ArrayList<String>();
        for (List<String> row : LAYERS) {
            for (String layer : row) {
                String[] packages = Arrays.stream(layer.split(" "))
                        .map(name -> name.equals("root") ? ROOT : ROOT + "." + name + "..")
                        .toArray(String[]::new);
                var access = rule.layer(layer).definedBy(packages).whereLayer(layer);
                rule = higher.isEmpty()
                        ? access.mayNotBeAccessedByAnyLayer()
                        : access.mayOnlyBeAccessedByLayers(higher.toArray(String[]::new));
            }
            higher.addAll(row);
        }
        rule.check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(ROOT + ".(*)..").should().beFreeOfCycles().check(CLASSES);
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** {@link Server} and its parts see only a configuration, whichever image or file it comes from. */
    @Test
    void onlyEntryPointsKnowOfContainers() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".container")
                .and()
                .doNotBelongToAnyOf(Main.class, Launcher.class, HealthCheck.class, DropIn.class)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + ".container")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(DropIn.class)
                .check(CLASSES);
    }

    @Test
    void coreDependsOnlyOnBasicJdkPackages() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".zab..", ROOT + ".tree..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        ROOT + ".zab..",
                        ROOT + ".tree..",
                        "java.lang",
                        "java.lang.invoke",
                        "java.lang.runtime",
                        "java.lang.annotation",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "java.nio",
                        "java.nio.charset",
                        "java.security",
                        "javax.crypto..",
                        "org.jspecify.annotations")
                .check(CLASSES);
    }

    @Test
    void coreHasNoClockThreadOrRandomness() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".zab..", ROOT + ".tree..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.security.SecureRandom")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.UUID")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Timer")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Math.class, "random")
                .check(CLASSES);
    }

    /** The simulator can drive only decisions that take their time and their events as arguments. */
    @Test
    void flowControlHasNoNettyClockOrThread() {
        noClasses()
                .that()
                .resideInAnyPackage(CLIENT + ".admission", CLIENT + ".fairness", CLIENT + ".order")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "java.time..", "java.util.concurrent..", "org.slf4j..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Clock.class, System.class, Thread.class)
                .check(CLASSES);
    }

    @Test
    void peerHandshakeHasNoNettyClockOrRandomness() {
        noClasses()
                .that()
                .belongToAnyOf(PeerHandshake.class, HandshakeAction.class, PeerAdmission.class, Dial.class)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.netty..", "java.time..", "java.util.concurrent..", "java.security..", "org.slf4j..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Clock.class, System.class, Thread.class, Random.class)
                .check(CLASSES);
    }

    @Test
    void partsOfServingClientsHaveNoArrowBack() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("sessions")
                .definedBy(CLIENT)
                .layer("admission")
                .definedBy(CLIENT + ".admission")
                .layer("order")
                .definedBy(CLIENT + ".order")
                .layer("fairness")
                .definedBy(CLIENT + ".fairness")
                .layer("diagnostics")
                .definedBy(CLIENT + ".diagnostics")
                .whereLayer("sessions")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("admission")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("order")
                .mayOnlyBeAccessedByLayers("sessions")
                .whereLayer("fairness")
                .mayOnlyBeAccessedByLayers("sessions", "admission", "order")
                .whereLayer("diagnostics")
                .mayOnlyBeAccessedByLayers("sessions", "order")
                .check(CLASSES);
    }

    @Test
    void onlyNetworkCodeUsesNettyChannels() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + ".net..", ROOT + ".admin..", ROOT)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.channel..", "io.netty.handler..", "io.netty.bootstrap..")
                .check(CLASSES);
    }
}
