package dev.quorate.ensemble.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Appends to the audit file. It opens the file for each batch, so that it can be rotated by renaming it. A new file gets
 * the mode of its predecessor, within the umask. The first one is closed to other users.
 */
final class AuditFile implements AuditLog.Output {
    private final Path file;
    private Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-r-----");

    AuditFile(Path file) {
        this.file = file;
    }

    @Override
    public void write(byte[] lines) throws IOException {
        try {
            mode = Files.getPosixFilePermissions(file);
        } catch (NoSuchFileException rotated) {
            // The last known mode applies.
        }
        try (var out = Channels.newOutputStream(
                Files.newByteChannel(file, Set.of(CREATE, APPEND), PosixFilePermissions.asFileAttribute(mode)))) {
            out.write(lines);
        }
    }
}
