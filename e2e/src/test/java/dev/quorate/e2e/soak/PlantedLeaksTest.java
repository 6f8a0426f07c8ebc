package dev.quorate.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PlantedBug;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.RawClient;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures a real member that leaks with each connection. The samples are labeled as if they took two hours. */
@Tag("full")
public class PlantedLeaksTest {
    private static final int SAMPLES = 12;
    private static final List<Object> LEAKED = new ArrayList<>();

    @TempDir
    Path folder;

    /** Runs in the member. The amounts are two to five times what the tolerances allow for a sample. */
    public static void leak() {
        try {
            LEAKED.add(new byte[400 << 10]);
            LEAKED.add(ByteBuffer.allocateDirect(6 << 20));
            for (int i = 0; i < 2; i++) {
                LEAKED.add(new FileInputStream("/dev/null"));
                Thread.ofPlatform().daemon().start(new Semaphore(0)::acquireUninterruptibly);
            }
            for (int i = 0; i < 6; i++) {
                try (var file = new RandomAccessFile("data/leaked-" + LEAKED.size() + "-" + i, "rw")) {
                    file.setLength(12 << 20);
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void everyLeakIsReported() throws Exception {
        String hook = "var from = channel.remoteAddress().getAddress();";
        String server = PlantedBug.classPath(
                folder.resolve("bug"),
                "net/client/ClientServer.java",
                hook,
                hook + getClass().getName() + ".leak();");

        ResourceLog log = measure(server);

        assertThatThrownBy(log::requireNoGrowth)
                .hasMessageContainingAll(
                        Stream.of(Resource.values()).map(Resource::title).toArray(String[]::new));
    }

    @Test
    void memberWithoutALeakPasses() throws Exception {
        measure(EnsembleProcesses.ownClassPath()).requireNoGrowth();
    }

    private ResourceLog measure(String classPath) throws Exception {
        var log = new ResourceLog();
        var options = new EnsembleProcesses.Options(
                ServerKind.QUORATE, folder, 1, Map.of(), ResourceProbe.JVM_FLAGS, classPath);
        try (var ensemble = EnsembleProcesses.prepare(options)) {
            MemberProcess member = ensemble.member(1);
            member.start();
            SoakEnsemble.waitFor("the member serves")
                    .untilAsserted(
                            () -> assertThat(member.assertStatus().isServing()).isTrue());
            var probe = new ResourceProbe(member, folder.resolve("memory"));
            for (int i = 1; i <= SAMPLES; i++) {
                RawClient.ask(member.clientSocket(), "ruok");
                var time = Series.FULL_LENGTH.multipliedBy(i).dividedBy(SAMPLES);
                probe.sample(time, log);
                ResourceProbe.sampleDisk(member, time, log);
            }
        }
        log.summary().forEach(System.out::println);
        return log;
    }
}
