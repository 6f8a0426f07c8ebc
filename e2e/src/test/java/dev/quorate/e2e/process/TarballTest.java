package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.RawClient;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tarball runs outside the checkout, read-only, and without root. */
class TarballTest {
    private static final Path BUILT = Path.of("../dist/target");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<ChildProcess> members = new ArrayList<>();

    @TempDir
    Path folder;

    private Path home = Path.of("");

    @BeforeEach
    void unpack() throws Exception {
        assumeTrue(
                Files.isDirectory(BUILT) || Boolean.getBoolean("quorate.test.requireTools"),
                "skipped: mvn package builds the tarball");
        home = Files.createDirectory(folder.resolve("a folder with spaces"));
        try (var tarballs = Files.newDirectoryStream(BUILT, "quorate-*.tar.gz")) {
            String tarball = tarballs.iterator().next().toString();
            // As root on a hardened host: only a folder without an entry gets the umask.
            String unpack = "umask 077 && tar -xpf \"$0\" --strip-components=1 -C \"$1\"";
            Programs.assertExit(0, new ProcessBuilder("sh", "-c", unpack, tarball, home.toString()));
        }
        Programs.assertExit(0, new ProcessBuilder("chmod", "-R", "a-w", home.toString()));
        Programs.assertExit(0, new ProcessBuilder("chmod", "777", folder.toString()));
    }

    @AfterEach
    void stopMembers() {
        members.forEach(ChildProcess::kill);
    }

    @Test
    void everyUserCanEnterEachFolder() throws Exception {
        var closed = new ProcessBuilder("find", home.toString(), "-mindepth", "1", "-type", "d", "!", "-perm", "-555");
        assertThat(Programs.assertExit(0, closed)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ensemble", "cli"})
    void licenseListNamesExactlyTheShippedLibraries(String program) throws Exception {
        // Each line ends in (GROUP:ARTIFACT:VERSION - URL).
        List<String> listed = Pattern.compile("\\([^: ]+:([^: ]+):([^: ]+) - ")
                .matcher(Files.readString(home.resolve("licenses/" + program + ".txt")))
                .results()
                .map(library -> library.group(1) + "-" + library.group(2))
                .toList();
        List<String> shipped;
        try (var jars = Files.list(home.resolve("lib/" + program))) {
            shipped = jars.map(jar -> jar.getFileName().toString())
                    .filter(jar -> !jar.matches("(admin-api|crds|ensemble|planner|console|cli)-\\d.*"))
                    .toList();
        }
        assertThat(shipped).isNotEmpty().allMatch(jar -> listed.stream().anyMatch(jar::startsWith));
        assertThat(listed).allMatch(library -> shipped.stream().anyMatch(jar -> jar.startsWith(library)));
    }

    @Test
    void licenseTextsAndNoticesAreShipped() throws Exception {
        assertThat(home.resolve("licenses/ensemble.txt"))
                .content()
                .contains("The Netty Project", "Eclipse Public License - v 2.0")
                .doesNotContain("Tongfei Chen");
        assertThat(home.resolve("licenses/cli.txt")).content().contains("Apache ZooKeeper\nCopyright", "Tongfei Chen");
        try (var jars = Files.newDirectoryStream(home.resolve("lib/cli"), "cli-*[0-9].jar");
                var jar = FileSystems.newFileSystem(jars.iterator().next())) {
            for (String name : List.of("LICENSE", "NOTICE")) {
                String text = Files.readString(Path.of("..", name));
                assertThat(home.resolve(name)).hasContent(text);
                assertThat(Files.readString(jar.getPath("META-INF", name))).isEqualTo(text);
            }
        }
    }

    @Test
    void exampleConfigurationRunsThreeMembersThatTheCliCanUse() throws Exception {
        // Installation scripts for earlier releases write only these two secrets.
        Files.writeString(folder.resolve("peer.key"), "k".repeat(64) + "\n");
        Files.writeString(folder.resolve("admin.token"), "t".repeat(64) + "\n");
        String config = Files.readString(home.resolve("conf/zoo.cfg")).replace("/etc/quorate", folder.toString());
        List<String> servers = new ArrayList<>();
        List<String> endpoints = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            servers.add("127.0.0.1:" + FreePorts.next());
            config = config.replace("zk" + id + ":2888", "127.0.0.1:" + FreePorts.next());
        }
        for (int id = 1; id <= 3; id++) {
            int adminPort = FreePorts.next();
            endpoints.add("127.0.0.1:" + adminPort);
            String own = config.replace("clientPort=2181", servers.get(id - 1).replace("127.0.0.1:", "clientPort="));
            startMember(
                    id,
                    own + "clientPortAddress=127.0.0.1\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=" + adminPort
                            + "\n");
        }
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(quorate("status", "-e", String.join(",", endpoints)))
                        .containsIgnoringCase("leader"));

        quorate("create", "/greeting", "hello", "-s", servers.getFirst());
        assertThat(quorate("get", "/greeting", "-s", servers.getFirst())).startsWith("hello");
        assertThat(quorate("get", "/zookeeper/config", "-s", servers.getFirst()))
                .as("Curator before 5.6 drops its chroot if client addresses are listed")
                .contains("server.3=")
                .doesNotContain(";");
        // Only CI is sure to build with Git.
        String commit = "( \\(commit \\p{XDigit}+\\))" + (Boolean.getBoolean("quorate.test.requireTools") ? "" : "?");
        assertThat(quorate("--version").strip()).matches("quorate \\d\\S+" + commit);
        assertThat(home.resolve("completion/quorate.bash")).content().contains("complete ");
        assertThat(home.resolve("systemd/quorate.service")).content().contains("bin/quorate-server");
        try (Stream<Path> jars = Files.list(home.resolve("lib/ensemble"))) {
            assertThat(jars.map(jar -> jar.getFileName().toString()))
                    .isNotEmpty()
                    .noneMatch(name -> name.matches("(picocli|zookeeper|kubernetes|s3|tink|bc).*"));
        }
    }

    /** Netty fails in the same way if it cannot unpack its library, and if /tmp has noexec. */
    @Test
    void memberHasEpollWithoutATemporaryFolder() throws Exception {
        var address = FreePorts.nextAddress();
        Path file = Files.writeString(
                folder.resolve("zoo.cfg"), "dataDir=data\nadmin.enableServer=false\nclientPort=" + address.getPort());
        ProcessBuilder command = asUser("quorate-server", file.toString());
        command.environment().put("QUORATE_JVM_FLAGS", "-Dquorate.bind=127.0.0.1 -Djava.io.tmpdir=/dev/null");
        members.add(new ChildProcess(command, folder.resolve("log")));
        await().atMost(LIMIT).until(() -> RawClient.mode(address, 1_000).isPresent());

        assertThat(Path.of("/proc/" + members.getFirst().handle().pid() + "/maps"))
                .content()
                .contains("lib/native/libnetty_transport_native_epoll");
        assertThat(folder.resolve("log")).content().doesNotContain("without epoll");
    }

    private void startMember(int id, String config) throws Exception {
        Path data = Files.createDirectory(folder.resolve("data" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        Programs.assertExit(0, new ProcessBuilder("chmod", "777", data.toString()));
        Path file = Files.writeString(folder.resolve(id + ".cfg"), config.replace("/var/lib/quorate", data.toString()));
        members.add(new ChildProcess(asUser("quorate-server", file.toString()), folder.resolve(id + ".log")));
    }

    private String quorate(String... arguments) throws Exception {
        return Programs.assertExit(0, asUser("quorate", arguments));
    }

    /** Root would ignore the missing write permission, so it runs the scripts as another user. */
    private ProcessBuilder asUser(String script, String... arguments) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        command.add(home.resolve("bin").resolve(script).toString());
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).directory(folder.toFile());
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return process;
    }
}
