package dev.quorate.cli.report;

import dev.quorate.admin.BuildInfo;
import dev.quorate.admin.DiagnosticsResponse;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.SafeText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The ZIP file of a report. It is created first, so that a bad name fails at once, and deleted unless it is written. */
final class Archive implements AutoCloseable {
    static final String PRIVACY =
            "The archive holds no secret and no znode data. Its logs may hold znode paths, user names"
                    + " and addresses: read it before you share it.";

    private final Path file;
    private final Thread cleanUp = new Thread(this::deleteUnlessWritten);
    private volatile boolean written;

    Archive(Path file) {
        this.file = file;
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            } else {
                Files.createFile(file);
            }
        } catch (FileAlreadyExistsException e) {
            throw new CliException(ExitCode.CONFLICT, file + " already exists: name a new file", e);
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "Cannot create " + file + ": " + CliException.describe(e), e);
        }
        Runtime.getRuntime().addShutdownHook(cleanUp); // Ctrl-C closes nothing
    }

    /** Redacts and writes everything. Returns what is missing. */
    List<String> write(Instant time, Parts.Collected collected, Redactor redactor) throws IOException {
        List<String> missing = collected.missing().stream()
                .map(redactor::text)
                .map(SafeText::line)
                .toList();
        try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            add(zip, "README.txt", readme(time, collected.files().keySet(), missing));
            for (var entry : collected.files().entrySet()) {
                add(zip, entry.getKey(), redactor.file(entry.getKey(), entry.getValue()));
            }
        }
        written = true;
        return missing;
    }

    private static void add(ZipOutputStream zip, String name, String content) throws IOException {
        zip.putNextEntry(new ZipEntry("quorate-report/" + name));
        zip.write(content.getBytes(StandardCharsets.UTF_8));
    }

    private static String readme(Instant time, Set<String> files, List<String> missing) {
        return "Report of " + time + ", by quorate " + BuildInfo.load().text() + "\n\n" + PRIVACY + "\n"
                + "A value that could be a secret is shown as " + DiagnosticsResponse.OMITTED + ".\n"
                + list("Not collected", missing) + list("Files", files);
    }

    private static String list(String title, Collection<String> lines) {
        return "\n" + title + ":\n"
                + (lines.isEmpty()
                        ? "  nothing\n"
                        : lines.stream().map(line -> "  " + line + "\n").collect(Collectors.joining()));
    }

    private void deleteUnlessWritten() {
        if (!written) {
            file.toFile().delete();
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(cleanUp);
        deleteUnlessWritten();
    }
}
