package dev.quorate.e2e.conformance;

import dev.quorate.admin.BuildInfo;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Keeps the last run of each class on each server, with its logs, so that separate runs add up to one table. */
record ResultFolders(Path root) {
    /** The name that JUnit gives its report. pytest is told to use it too. */
    static final String REPORT = "TEST-junit-jupiter.xml";

    /** Written last, so that an interrupted run leaves no result. Some tests create a folder {@code build}. */
    static final String BUILD = "build.txt";

    Path folder(TestClass testClass, ServerKind server) {
        return root.resolve(server.name().toLowerCase(Locale.ROOT), testClass.simpleName());
    }

    /** Removes the earlier run, and returns the empty folder. */
    Path begin(TestClass testClass, ServerKind server) throws IOException {
        var folder = folder(testClass, server);
        Folders.delete(folder);
        return Files.createDirectories(folder);
    }

    void finish(TestClass testClass, ServerKind server) throws IOException {
        Files.writeString(
                folder(testClass, server).resolve(BUILD), BuildInfo.load().text());
    }

    Optional<ClassRun> read(TestClass testClass, ServerKind server) throws IOException {
        var folder = folder(testClass, server);
        if (!Files.exists(folder.resolve(BUILD))) {
            return Optional.empty();
        }
        var report = folder.resolve(REPORT);
        List<TestResult> results = Files.exists(report) ? JUnitReport.read(testClass, report) : List.of();
        return Optional.of(new ClassRun(testClass, server, Files.readString(folder.resolve(BUILD)), results));
    }
}
