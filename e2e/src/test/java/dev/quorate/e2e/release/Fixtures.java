package dev.quorate.e2e.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.e2e.Release;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The zip files with what the releases stored. An existing one is never written again. */
public final class Fixtures {
    public static final Path FOLDER = ReleasedDataTest.FIXTURES;
    static final ObjectMapper JSON = new ObjectMapper();

    private Fixtures() {}

    /** @param args a release's version, and the kinds to write with it: member, ensemble or kubernetes */
    public static void main(String[] args) throws Exception {
        var release = new Release(args[0]);
        for (String kind : List.of(args).subList(1, args.length)) {
            Path work = Files.createTempDirectory("fixture");
            Path file = work.resolve(kind + "-" + release.version() + ".zip");
            try (var zip = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
                switch (kind) {
                    case "member" -> DataFixtureWriter.write(release, work, zip);
                    case "ensemble" -> EnsembleFixtureWriter.write(release, work, zip);
                    case "kubernetes" -> KubernetesFixtureWriter.write(release, work, zip);
                    default -> throw new IllegalArgumentException("Unknown kind of fixture: " + kind);
                }
            }
            Files.move(file, FOLDER.resolve(file.getFileName()));
            Folders.delete(work);
        }
    }

    /** Returns the file names that match a regular expression. */
    static List<String> named(String regex) throws IOException {
        try (var files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(regex))
                    .sorted()
                    .toList();
        }
    }

    static FileSystem open(String name) throws IOException {
        return FileSystems.newFileSystem(FOLDER.resolve(name));
    }

    static JsonNode json(Path file) throws IOException {
        return JSON.readTree(Files.readString(file));
    }

    static long hex(JsonNode number) {
        return HexFormat.fromHexDigitsToLong(number.asText().replaceFirst("^0x", ""));
    }
}
