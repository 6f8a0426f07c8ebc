package dev.quorate.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsLinux
class ImageLayersTest {
    @Test
    void unpacksEveryLayerAboveTheBase(@TempDir Path folder) throws Exception {
        String script = """
                mkdir -p opt/java/bin
                for file in base opt/java/bin/java jars locale data; do touch $file; tar -cf ${file##*/}.tar $file; done
                echo '[{"Config": "config.json",
                  "Layers": ["base.tar", "java.tar", "jars.tar", "locale.tar", "data.tar"]}]' >manifest.json
                echo '{"config": {"Entrypoint": ["dev.quorate.ensemble.Launcher"]}}' >config.json
                tar -cf image *.tar *.json
                """;
        Programs.succeed(new ProcessBuilder("sh", "-ec", script).directory(folder.toFile()));

        Path root = Image.unpack(folder.resolve("image")).root();

        assertThat(root.toFile().list()).containsExactlyInAnyOrder("opt", "jars", "locale", "data");
    }
}
