package dev.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts build again if a build has left their files incomplete, and only then. Maven and Java are stubs. */
@EnabledOnOs(OS.LINUX)
class InterruptedBuildTest {
    private static final String MAVEN = """
            #!/bin/sh
            echo >>builds
            for module in ensemble cli e2e testing/sim testing/bench testing/localcluster; do (
              mkdir -p $module/target/classes $module/target/lib && cd $module/target
              for name in simulate quickstart zookeeper benchmark conformance test fuzz; do echo x >$name.classpath; done
              echo x | tee classes/A.class lib/library.jar >lib.complete
              jar=${module##*/}-1.jar
              [ -f $jar ] || printf 'PK\\5\\6%18s' '' >$jar
            ) done
            """;

    @ParameterizedTest
    @CsvSource({
        "simulate, rm testing/sim/target/classes/A.class",
        "explore, : >ensemble/target/ensemble-1.jar",
        "quickstart, rm -r cli/target/lib",
        "benchmark, : >ensemble/target/classes/A.class",
        "conformance, rm -r ensemble/target",
        "fuzz Log, rm ensemble/target/classes/A.class",
        "rig, rm e2e/target/classes/A.class",
        "quorate, rm cli/target/lib.complete cli/target/lib/library.jar"
    })
    void scriptBuildsAgain(String script, String damage, @TempDir Path folder) throws Exception {
        var shell = new Shell(
                folder, Map.of("JAVA_HOME", folder + "/jdk", "PATH", folder + "/jdk/bin:" + System.getenv("PATH")));
        shell.run("""
                cp -R "$CHECKOUT/bin" .
                mkdir -p cli jdk/bin ensemble/src/test/fuzz ensemble/src/test/java
                touch pom.xml cli/pom.xml ensemble/src/test/fuzz/LogFuzzer.txt
                echo 'JAVA_VERSION="25"' >jdk/release
                for tool in java unshare ip ss tc cc python3 go cargo; do echo '#!/bin/sh' >jdk/bin/$tool; done
                chmod +x jdk/bin/*""");
        Files.writeString(folder.resolve("bin/maven"), MAVEN);

        shell.run("bin/" + script + "; bin/" + script);
        assertThat(Files.readAllLines(folder.resolve("builds"))).hasSize(1);

        shell.run(damage + "; bin/" + script);
        assertThat(Files.readAllLines(folder.resolve("builds"))).hasSize(2);
        assertThat(folder.resolve("ensemble/target/ensemble-1.jar")).isNotEmptyFile();
    }
}
