package dev.quorate.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipFile;

/** Reads the archives that the tests write. */
final class Reports {
    /** Every planted secret starts with this. */
    static final String PLANTED = "PLANTED";

    private Reports() {}

    /** Returns the files by name, and fails if one holds a planted secret. */
    static Map<String, String> read(Path archive) throws IOException {
        var files = new TreeMap<String, String>();
        try (var zip = new ZipFile(archive.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                String content = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
                assertThat(content).as(entry.getName()).doesNotContain(PLANTED);
                files.put(entry.getName().replace("quorate-report/", ""), content);
            }
        }
        return files;
    }
}
