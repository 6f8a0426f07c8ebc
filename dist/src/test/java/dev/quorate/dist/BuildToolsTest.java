package dev.quorate.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code bin/maven} on an imitated machine without Java. Its PATH has only basic programs and the package managers
 * that a test adds, and a local server stands for Adoptium and Apache.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts install tools only on Linux")
@Timeout(300)
class BuildToolsTest {
    private static final String BASIC_PROGRAMS =
            "sh cat cp date dirname env grep gzip ln mkdir mktemp mv readlink rm sed sleep "
                    + "sha256sum sha512sum tar tee tr uname";
    private static final String SCRIPTS = "maven release lib/find-java lib/package-managers lib/build-tools lib/build "
            + "lib/build-in-docker lib/build-proxy lib/build-push";
    private static final String APT_HELPER = "/usr/lib/apt/apt-helper";
    private static final String ASSETS = "/v3/assets/latest/25/hotspot";
    private static final String MAVEN = "/maven/maven-3/3.9.16/binaries/apache-maven-3.9.16-bin.tar.gz";

    private final Map<String, byte[]> published = new ConcurrentHashMap<>();
    private final HttpServer server;
    private final Path machine;
    private final Path tools;

    BuildToolsTest(@TempDir Path folder) throws IOException {
        machine = folder.toRealPath().resolve("a machine");
        tools = machine.resolve("home/.cache/quorate/tools");
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    }

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void setUpMachine() throws Exception {
        Files.createDirectories(machine.resolve("path"));
        for (String program : BASIC_PROGRAMS.split(" ", -1)) {
            Files.createSymbolicLink(
                    machine.resolve("path/" + program), installed(program).orElseThrow());
        }
        program("path/id", "case $1 in -u) echo \"${TEST_UID:-0}\" ;; *) echo root ;; esac");
        for (String name : SCRIPTS.split(" ", -1)) {
            // The scripts must not find the tools that run this test.
            executable(
                    "project/bin/" + name,
                    Files.readString(Path.of("../bin", name))
                            .replace("/usr/lib/jvm", "'" + machine + "/jvm'")
                            .replace("/usr/bin/mvn", "/nonexistent"));
        }

        program("jdk/bin/javac", "");
        Files.writeString(machine.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
        maven("maven/bin/mvn", "3.9.16");
        byte[] jdk = archive("jdk");
        byte[] maven = archive("maven");
        published.put("/jdk.tar.gz", jdk);
        published.put(ASSETS, """
                [{"binary": {"package": {
                    "checksum": "%s",
                    "checksum_link": "%2$s/jdk.tar.gz.sha256.txt",
                    "link": "%2$s/jdk.tar.gz",
                    "signature_link": "%2$s/jdk.tar.gz.sig"}}}]
                """.formatted(checksum("SHA-256", jdk), url()).getBytes(UTF_8));
        published.put(MAVEN, maven);
        published.put(MAVEN + ".sha512", checksum("SHA-512", maven).getBytes(UTF_8));
        server.createContext("/", exchange -> {
            try (exchange) {
                byte[] body = published.get(exchange.getRequestURI().getPath());
                if (body == null) {
                    exchange.sendResponseHeaders(404, -1);
                } else {
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                }
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"curl", "wget", APT_HELPER})
    void withoutAPackageManagerBothToolsAreDownloadedOnce(String downloader) throws Exception {
        useDownloader(downloader);
        Result first = run("bin/maven verify");
        assertThat(first.output())
                .containsSubsequence(
                        "Downloading Temurin 25",
                        tools + "/temurin",
                        "Downloading Maven",
                        tools + "/maven",
                        "mvn verify on " + tools + "/temurin");
        assertThat(first.exitCode()).isZero();

        published.clear();
        assertThat(run("bin/maven verify")).isEqualTo(new Result(0, "mvn verify on " + tools + "/temurin\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/jdk.tar.gz", MAVEN})
    void archiveWithAnotherChecksumIsNotUnpacked(String archive) throws Exception {
        useAnyDownloader();
        published.compute(archive, (name, bytes) -> Arrays.copyOf(bytes, bytes.length + 1));
        Result result = run("bin/maven verify");
        assertThat(result.output()).contains("Discarding " + url() + archive).doesNotContain("mvn verify");
        assertThat(result.exitCode()).isEqualTo(2);
        try (var left = Files.list(tools)) {
            assertThat(left).allMatch(folder -> archive.equals(MAVEN) && folder.endsWith("temurin"));
        }
    }

    @Test
    void buildThatShipsJavaNamesItAndHowToReplaceIt() throws Exception {
        useAnyDownloader();
        assertThat(run("bin/maven package -Pimages,runtime").output())
                .contains("ships Java 25.0.1, from " + tools + "/temurin", "delete " + tools);

        Files.writeString(machine.resolve("jdk/release"), "JAVA_VERSION=\"25\"\nJAVA_VERSION_DATE=\"2025-09-16\"\n");
        assertThat(run("JAVA_HOME=$MACHINE/jdk bin/maven -P runtime package").output())
                .contains("ships Java 25 of 2025-09-16", "update that JDK");
    }

    @Test
    void archiveWithoutAPublishedChecksumIsNotUnpacked() throws Exception {
        useAnyDownloader();
        published.put(ASSETS, ("[{\"link\": \"" + url() + "/jdk.tar.gz\"}]").getBytes(UTF_8));
        assertThat(run("bin/maven verify").output()).contains("Discarding", "Could not install JDK 25");
        assertThat(tools).isEmptyDirectory();
    }

    @Test
    void failedDownloadSaysWhereToGetAJdk() throws Exception {
        useAnyDownloader();
        published.clear();
        Result result = run("bin/maven verify");
        assertThat(result.output()).contains("Could not download " + url(), "set JAVA_HOME");
        assertThat(result.exitCode()).isEqualTo(2);
    }

    @Test
    void downloadIsPreferredToASystemPackage() throws Exception {
        useAnyDownloader();
        addApt();
        assertThat(run("bin/maven verify").output())
                .contains("mvn verify on " + tools + "/temurin")
                .doesNotContain("Installing with apt");
    }

    @Test
    void sudoRunsOnlyWithPermission() throws Exception {
        published.clear();
        addApt();
        program("path/sudo", ": >\"$MACHINE/sudo-ran\"; exec \"$@\"");
        assertThat(run("TEST_UID=1000 bin/maven verify").output()).contains("Not running 'sudo", "set JAVA_HOME");
        assertThat(machine.resolve("sudo-ran")).doesNotExist();
        assertThat(run("TEST_UID=1000 QUORATE_ALLOW_SUDO=true bin/maven verify").output())
                .contains("mvn verify on " + machine + "/jvm/jdk");
        assertThat(machine.resolve("sudo-ran")).exists();
    }

    @Test
    void aptInstallsWhatCannotBeDownloadedAfterSayingSo() throws Exception {
        published.clear();
        addApt();
        assertThat(run("bin/maven verify").output())
                .containsSubsequence(
                        "Installing with apt, for all users: openjdk-25-jdk-headless",
                        "installed the JDK",
                        "Installing with apt, for all users: maven",
                        "mvn verify on " + machine + "/jvm/jdk");
    }

    @Test
    void dnfInstallsTheJdkAndAnOldMavenIsPassedOver() throws Exception {
        useAnyDownloader();
        published.remove(ASSETS);
        maven("path/mvn", "3.6.3");
        program("path/dnf", """
                case "$2 $3" in
                  'info java-25-openjdk-devel') ;;
                  'install java-25-openjdk-devel') mkdir "$MACHINE/jvm" && cp -r "$MACHINE/jdk" "$MACHINE/jvm" ;;
                  *) exit 1 ;;
                esac""");
        assertThat(run("bin/maven verify").output())
                .containsSubsequence(
                        "Installing with dnf, for all users: java-25-openjdk-devel",
                        "Downloading Maven",
                        "mvn verify on " + machine + "/jvm/jdk");
    }

    @Test
    void userWithoutRootGetsBothToolsFromConda() throws Exception {
        addApt();
        program("path/conda", """
                mkdir -p "$5/bin" && cp -r "$MACHINE/jdk" "$MACHINE/maven" "$5"
                ln -s ../jdk/bin/javac ../maven/bin/mvn "$5/bin"
                """);
        assertThat(run("TEST_UID=1000 bin/maven verify").output())
                .containsSubsequence("Installing with conda from conda-forge, into " + tools, "mvn verify on " + tools)
                .doesNotContain("apt");
    }

    @Test
    void buildShowsItsProgressAndItsErrors() throws Exception {
        program("project/bin/maven", """
                echo '[INFO] Building ensemble 1.0                [5/9]'
                echo '[INFO] Building jar: ensemble.jar'
                echo '[ERROR] COMPILATION ERROR'
                exit $STATUS""");
        String build = "; . bin/lib/build; build quickstart . package";
        Result failed = run("export STATUS=1" + build);
        assertThat(failed.output())
                .containsSubsequence("quickstart: [5/9] ensemble\n[ERROR] COMPILATION ERROR\n", "the build failed");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(run("export STATUS=0" + build).exitCode()).isZero();
    }

    @Test
    void releaseOnAMacNeedsDockerAndDownloadsNothing() throws Exception {
        Files.delete(machine.resolve("path/uname"));
        program("path/uname", "echo Darwin");
        assertThat(run("bin/release --registry localhost/quorate"))
                .isEqualTo(
                        new Result(2, "release: the build runs in a container here, but no Docker engine responds\n"));
    }

    @Test
    void proxyVariablesBecomeMavenSettings() throws Exception {
        String variables = "https_proxy='http://a&b:p%40@proxy.test:3128/' NO_PROXY='.a.test, b.test'";
        assertThat(run(variables + "; . bin/lib/build-proxy; proxy_settings").output())
                .contains(
                        "<host>proxy.test</host>\n<port>3128</port>",
                        "<username>a&amp;b</username>\n<password>p&#x40;</password>",
                        "a.test|*.a.test|b.test|*.b.test");
        assertThat(run(". bin/lib/build-proxy; proxy_settings")).isEqualTo(new Result(1, ""));
    }

    @Test
    void mavenGetsTheProxyUnlessItHasOtherSettings() throws Exception {
        program("path/mvn", """
                [ "$2" != --version ] || { echo "Apache Maven 3.9.16"; exit; }
                [ "$1" != --settings ] || { grep '<host>' "$2"; shift 2; }
                [ "$1" != pid ] || set -- $$
                echo "$*"; exit 7""");
        Path temporary = Files.createDirectory(machine.resolve("tmp"));
        String maven = "TMPDIR=$MACHINE/tmp JAVA_HOME=$MACHINE/jdk HTTPS_PROXY=http://proxy.test:3128 bin/maven ";

        assertThat(run(maven + "verify")).isEqualTo(new Result(7, "<host>proxy.test</host>\nverify\n"));
        assertThat(run(maven + "pid & wait; echo $!").output())
                .as("signals reach Maven itself")
                .matches("(?s).*\\n(\\d+)\\n\\1\\n");
        run("for i in 1 2 3 4 5 6 7 8 9; do for file in ../tmp/*; do [ ! -e $file ] || sleep $i; done; done");
        assertThat(temporary).as("the settings may hold a password").isEmptyDirectory();
        assertThat(run(maven + "-s own.xml").output()).isEqualTo("-s own.xml\n");
        assertThat(run(maven.replace("http:", "socks5:") + "verify").output()).isEqualTo("verify\n");
        Files.createFile(Files.createDirectories(machine.resolve("home/.m2")).resolve("settings.xml"));
        assertThat(run(maven + "verify").output()).isEqualTo("verify\n");
    }

    private void addApt() throws IOException {
        program("path/apt-cache", "case $2 in openjdk-25-jdk-headless | maven) echo '  Candidate: 1.0' ;; esac");
        program("path/apt-get", """
                case "$*" in
                  install*jdk*) mkdir "$MACHINE/jvm" && cp -r "$MACHINE/jdk" "$MACHINE/jvm" && echo installed the JDK >&2 ;;
                  install*maven) cp "$MACHINE/maven/bin/mvn" "$MACHINE/path" ;;
                esac""");
    }

    private void useAnyDownloader() throws IOException {
        useDownloader(Stream.of("curl", "wget")
                .filter(name -> installed(name).isPresent())
                .findFirst()
                .orElse(APT_HELPER));
    }

    private void useDownloader(String name) throws IOException {
        Optional<Path> program = installed(name);
        assumeTrue(program.isPresent(), "needs " + name);
        Files.createSymbolicLink(machine.resolve("path").resolve(Path.of(name).getFileName()), program.orElseThrow());
    }

    private static Optional<Path> installed(String program) {
        return Stream.of("/usr/bin", "/bin")
                .map(folder -> Path.of(folder).resolve(program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private void maven(String file, String version) throws IOException {
        program(file, """
                [ -n "$JAVA_HOME" ] || exit 1
                if [ "$2" = --version ]; then echo "Apache Maven %s"; else echo "mvn $* on $JAVA_HOME"; fi
                """.formatted(version));
    }

    private void program(String file, String commands) throws IOException {
        executable(file, "#!/bin/sh\n" + commands + "\n");
    }

    private void executable(String file, String text) throws IOException {
        Path path = machine.resolve(file);
        Files.createDirectories(path.getParent());
        Files.setPosixFilePermissions(Files.writeString(path, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private byte[] archive(String folder) throws Exception {
        assertThat(run("cd .. && tar -czf archive " + folder).exitCode()).isZero();
        return Files.readAllBytes(machine.resolve("archive"));
    }

    private static String checksum(String algorithm, byte[] bytes) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private Result run(String command) throws Exception {
        var builder = new ProcessBuilder("/bin/sh", "-c", command)
                .directory(machine.resolve("project").toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH", machine + "/path",
                        "HOME", machine + "/home",
                        "MACHINE", machine.toString(),
                        "ADOPTIUM_API_URL", url(),
                        "APACHE_ARCHIVE_URL", url()));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
