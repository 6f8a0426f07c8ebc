package dev.quorate.cli.backup.store;

import dev.quorate.cli.terminal.Progress;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The content of a stored file whose size is known. */
public final class SizedInput extends BufferedInputStream {
    private final long totalBytes;

    SizedInput(InputStream content, long totalBytes) {
        super(content);
        this.totalBytes = totalBytes;
    }

    static SizedInput of(Path file) throws IOException {
        long totalBytes = Files.size(file);
        return new SizedInput(Files.newInputStream(file), totalBytes);
    }

    /** Returns the size of a stream from a {@link BackupStore}, or {@link Progress#UNKNOWN}, as for a pipe. */
    public static long totalBytes(InputStream in) {
        return in instanceof SizedInput sized && sized.totalBytes > 0 ? sized.totalBytes : Progress.UNKNOWN;
    }
}
