package dev.quorate.bench.server;

import dev.quorate.testca.Credential;
import dev.quorate.testca.TestCa;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process settings that both products share.
 *
 * @param dataRoot the directory for the members' data and logs, so both products use the same disk
 * @param heap the size for {@code -Xms} and {@code -Xmx}
 * @param jvmFlags additional JVM flags
 * @param recordings the directory for flight recordings, or null for none
 * @param certificate what members and clients present for mutual TLS, or null for no TLS
 */
public record ProcessSettings(
        Path dataRoot,
        String heap,
        List<String> jvmFlags,
        @Nullable Path recordings,
        @Nullable Credential certificate) {
    public ProcessSettings withHeap(String otherHeap) {
        return new ProcessSettings(dataRoot, otherHeap, jvmFlags, recordings, certificate);
    }

    /** Returns a copy with one more JVM flag. */
    public ProcessSettings withFlag(String flag) {
        return new ProcessSettings(
                dataRoot,
                heap,
                Stream.concat(jvmFlags.stream(), Stream.of(flag)).toList(),
                recordings,
                certificate);
    }

    /** Returns a copy with a new certificate. */
    public ProcessSettings withTls() {
        return new ProcessSettings(
                dataRoot,
                heap,
                jvmFlags,
                recordings,
                new TestCa("benchmark").issue("CN=member", Members.HOST, "localhost"));
    }

    public ProcessSettings withoutRecordings() {
        return new ProcessSettings(dataRoot, heap, jvmFlags, null, certificate);
    }
}
