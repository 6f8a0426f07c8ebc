package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.ensemble.startcache.StartCache;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts members through bin/quorate-server, from the layout of the tarball. */
@NeedsLinux
class StartCacheTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final long GIB = 1L << 30;
    private static final String FROM_CACHE = "dev.quorate.ensemble.tree.ReadProcessor source: shared objects file";

    private final List<Process> members = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stopMembers() throws InterruptedException {
        for (Process member : members) {
            member.destroy();
            member.waitFor();
        }
    }

    @Test
    void noChildStartsInAContainerThatIsSmallOrEndsWithTheMember() {
        assertThat(StartCache.isWorthwhile(7, 4 * GIB, 2 * GIB)).isTrue();
        assertThat(StartCache.isWorthwhile(7, 4 * GIB, 4 * GIB - GIB / 2)).isFalse();
        assertThat(StartCache.isWorthwhile(7, GIB, GIB / 4)).isFalse();
        assertThat(StartCache.isWorthwhile(1, 4 * GIB, 2 * GIB)).isFalse();
    }

    @Test
    @Tag("full")
    void oneOfTwoMembersWritesTheCacheAndLaterOnesUseItUnlessItIsDamaged() throws Exception {
        install();
        Path caches = Files.createDirectories(folder.resolve("my cache/quorate"));
        for (var old : List.of("server-1.aot", "server-2.aot", "server-3.aot", "server-9-cache.tmp")) {
            Files.createFile(caches.resolve(old));
        }
        start("first");
        start("second");
        await().atMost(LIMIT).until(() -> (log("first") + log("second")).contains("StartCache: "));
        assertThat(log("first") + log("second")).containsOnlyOnce("StartCache: Wrote");
        assertThat(caches.toFile().list()).hasSize(4).noneMatch(name -> name.endsWith(".tmp"));
        assertThat(members).allMatch(member -> member.children().findAny().isEmpty());

        assertThat(startUsesCache("third")).isTrue();

        try (var files = Files.list(caches)) {
            var cache = files.map(Path::toFile)
                    .filter(file -> file.length() > 0)
                    .findAny()
                    .orElseThrow();
            assertThat(cache.setWritable(true)).isTrue();
            try (var bytes = new RandomAccessFile(cache, "rw")) {
                bytes.seek(cache.length() / 4);
                bytes.writeBytes("damaged".repeat(1000));
            }
        }
        assertThat(startUsesCache("fourth")).isFalse();
        await().atMost(LIMIT).until(() -> log("fourth").contains("Started without the start cache " + caches));
        assertThat(log("third")).doesNotContain("StartCache: ");
    }

    @Test
    @Tag("full")
    void memberThatExitsLeavesNoChildAndNoCache() throws Exception {
        install();
        Process member = start("first");
        var child = await().atMost(LIMIT)
                .until(() -> member.children().findAny(), found -> found.isPresent())
                .orElseThrow();

        member.destroy();

        assertThat(member.waitFor()).isZero();
        // A zombie has no command.
        await().atMost(LIMIT).until(() -> child.info().command().isEmpty());
        assertThat(folder.resolve("my cache/quorate")).isDirectoryNotContaining("glob:**.aot");
        assertThat(log("first")).doesNotContain("StartCache: ");
    }

    private void install() throws IOException {
        assumeTrue(Files.isDirectory(Path.of("target/lib")), "skipped: the server is not packaged");
        try (var scripts = Files.walk(Path.of("../bin"))) {
            for (Path script : scripts.toList()) {
                Files.copy(
                        script, folder.resolve(Path.of("..").relativize(script)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Path lib = Files.createDirectories(folder.resolve("lib/ensemble"));
        for (var directory : List.of("target", "target/lib")) {
            try (var jars = Files.newDirectoryStream(Path.of(directory), "*.jar")) {
                for (Path jar : jars) {
                    Files.copy(jar, lib.resolve(jar.getFileName()));
                }
            }
        }
    }

    /** Returns when the member serves. */
    private Process start(String name) throws IOException {
        var builder = new ProcessBuilder(folder.resolve("bin/quorate-server").toString(), "--throwaway")
                .directory(folder.toFile())
                .redirectError(folder.resolve(name + ".log").toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("XDG_CACHE_HOME", folder.resolve("my cache").toString());
        builder.environment().put("QUORATE_JVM_FLAGS", "-Xmx128m -Xlog:class+load:file=" + name + ".classes");
        Process member = builder.start();
        members.add(member);
        assertThat(member.inputReader().readLine()).as(log(name)).startsWith("127.0.0.1:");
        return member;
    }

    private boolean startUsesCache(String name) throws IOException {
        start(name);
        return Files.readString(folder.resolve(name + ".classes")).contains(FROM_CACHE);
    }

    private String log(String name) throws IOException {
        return Files.readString(folder.resolve(name + ".log"));
    }
}
