package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A fuzz target that loads its input as a zoo.cfg. The file must load, or be refused with a message. */
public final class ConfigFuzzer {
    private ConfigFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        // Paths become plain names, so that the loader does not open devices such as /dev/zero.
        byte[] text = input.clone();
        for (int i = 0; i < text.length; i++) {
            text[i] = text[i] == '/' ? (byte) '_' : text[i];
        }
        Path file = Files.write(Files.createTempFile("zoo", ".cfg"), text);
        try {
            assertThat(Config.load(file, Map.of("QUORATE_ID", "1"), "127.0.0.1").summary())
                    .isNotBlank();
        } catch (ConfigException refused) {
            assertThat(refused.getMessage()).isNotBlank();
        } finally {
            Files.delete(file);
        }
    }
}
