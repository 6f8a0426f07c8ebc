package dev.quorate.bench.server;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TestCa;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process settings that all products share.
 *
 * @param dataRoot the directory for the members' data and logs, so all products use the same disk
 * @param heap the size for {@code -Xms} and {@code -Xmx}
 * @param jvmFlags additional JVM flags
 * @param recordings the directory for flight recordings, or null for none
 * @param certificate what members and clients present for mutual TLS, or null for no TLS
 * @param launcher the compiled {@code slow-fsync.c}, which runs each member's command, or null for none
 * @param pod the limits of each member, from which its heap then follows, or null for none
 * @param peerDelay the delay between two members in one direction, or null for direct links
 * @param agent counts the allocations of each member, or null for none
 */
public record ProcessSettings(
        Path dataRoot,
        String heap,
        List<String> jvmFlags,
        @Nullable Path recordings,
        @Nullable Credential certificate,
        @Nullable Path launcher,
        @Nullable Pod pod,
        @Nullable Duration peerDelay,
        @Nullable AllocationAgent agent) {
    /** Returns settings without recordings, TLS and limits. */
    public static ProcessSettings of(Path dataRoot, String heap, List<String> jvmFlags) {
        return new ProcessSettings(dataRoot, heap, jvmFlags, null, null, null, null, null, null);
    }

    public ProcessSettings withPod(Pod limits) {
        return new ProcessSettings(
                dataRoot, heap, jvmFlags, recordings, certificate, launcher, limits, peerDelay, agent);
    }

    public ProcessSettings withHeap(String otherHeap) {
        return new ProcessSettings(
                dataRoot, otherHeap, jvmFlags, recordings, certificate, launcher, pod, peerDelay, agent);
    }

    /** Returns a copy with one more JVM flag. */
    public ProcessSettings withFlag(String flag) {
        List<String> flags = Stream.concat(jvmFlags.stream(), Stream.of(flag)).toList();
        return new ProcessSettings(dataRoot, heap, flags, recordings, certificate, launcher, pod, peerDelay, agent);
    }

    /** Returns a copy with a new certificate. */
    public ProcessSettings withTls() {
        return withTls(new TestCa("benchmark").issue("CN=member", Members.HOST, "localhost"));
    }

    public ProcessSettings withTls(Credential issued) {
        return new ProcessSettings(dataRoot, heap, jvmFlags, recordings, issued, launcher, pod, peerDelay, agent);
    }

    public ProcessSettings withLauncher(Path program) {
        return new ProcessSettings(dataRoot, heap, jvmFlags, recordings, certificate, program, pod, peerDelay, agent);
    }

    public ProcessSettings withoutRecordings() {
        return new ProcessSettings(dataRoot, heap, jvmFlags, null, certificate, launcher, pod, peerDelay, agent);
    }

    public ProcessSettings withPeerDelay(Duration delay) {
        return new ProcessSettings(dataRoot, heap, jvmFlags, recordings, certificate, launcher, pod, delay, agent);
    }

    public ProcessSettings withAgent(@Nullable AllocationAgent counter) {
        return new ProcessSettings(
                dataRoot, heap, jvmFlags, recordings, certificate, launcher, pod, peerDelay, counter);
    }

    /** Whether Quorate gets the TLS of the operator's defaults. */
    boolean hasPodTls() {
        return pod != null && certificate == null;
    }

    /** Returns the host at which a member reaches the others. */
    String peerHost() {
        return peerDelay == null ? Members.HOST : Relay.HOST;
    }

    /** Returns the command with the launcher in front, if there is one. That counts the fsyncs in the file. */
    List<String> launched(List<String> command, Path fsyncCount) {
        return launcher == null
                ? command
                : Stream.concat(Stream.of(launcher.toString(), fsyncCount.toString()), command.stream())
                        .toList();
    }
}
