package dev.quorate.e2e.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.TestCa;
import dev.quorate.testkit.TestS3;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tarball with a runtime runs behind a link, read-only, without root or a home, and beside an old Java. */
@NeedsLinux
@Tag("full")
class RuntimeTarballTest {
    private static final Path BUILT = Path.of("../dist/target/runtime");
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String LOG_CLASSES = "-Xlog:class+load";
    private static final String FROM_CACHE = " source: shared objects file";
    private static final String MEMBER_CLASS = "dev.quorate.ensemble.tree.ReadProcessor";
    private static final String TOOL_CLASS = "dev.quorate.cli.CommandTree";

    private final List<ChildProcess> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    Path folder;

    private Path home = Path.of("");

    @BeforeEach
    void unpack() throws Exception {
        assumeTrue(
                Files.isDirectory(BUILT) || Boolean.getBoolean("quorate.test.requireTools"),
                "skipped: mvn -Pruntime package builds this tarball");
        home = Files.createDirectory(folder.resolve("a folder with spaces"));
        try (var tarballs = Files.newDirectoryStream(BUILT, "quorate-*-linux-*.tar.gz")) {
            succeed("tar", "-xf", tarballs.iterator().next().toString(), "--strip-components=1", "-C", home.toString());
        }
        Files.createSymbolicLink(folder.resolve("current"), home);
        Path oldJava = Files.createDirectories(folder.resolve("jdk8/bin")).resolve("java");
        Files.writeString(oldJava, "#!/bin/sh\necho this is Java 8\nexit 1\n");
        Files.writeString(folder.resolve("jdk8/release"), "JAVA_VERSION=\"1.8.0\"\n");
        succeed("chmod", "777", oldJava.toString(), folder.toString());
        succeed("chmod", "-R", "a-w", home.toString());
        environment.put("JAVA_HOME", folder.resolve("jdk8").toString());
        environment.put("PATH", oldJava.getParent() + ":/usr/bin:/bin");
        environment.put("QUORATE_TOKEN", "t".repeat(64));
    }

    @AfterEach
    void stopProcesses() {
        processes.forEach(ChildProcess::kill);
    }

    @Test
    void memberToolAndPluginStartFromTheirCaches() throws Exception {
        environment.put("QUORATE_JVM_FLAGS", LOG_CLASSES);
        startMember();
        assertThat(log("quorate-server")).contains(MEMBER_CLASS + FROM_CACHE);

        environment.put("QUORATE_CLI_JVM_FLAGS", LOG_CLASSES);
        assertThat(run("quorate", "get", "/"))
                .contains("org.apache.zookeeper.ZooKeeper" + FROM_CACHE, "picocli.CommandLine" + FROM_CACHE);
        assertThat(run("kubectl-quorate", "status", "--help")).contains("dev.quorate.cli.kube.KubeTarget" + FROM_CACHE);
    }

    @Test
    void copyWithNewTimesStartsSilentlyAndWritesItsOwnCaches() throws Exception {
        Path copy = folder.resolve("copy");
        succeed("cp", "-R", home.toString(), copy.toString());
        Files.delete(folder.resolve("current"));
        Files.createSymbolicLink(folder.resolve("current"), copy);
        environment.put(
                "XDG_CACHE_HOME", Files.createDirectory(folder.resolve("cache")).toString());
        if (isRoot()) {
            succeed("chown", "65534", folder.resolve("cache").toString());
        }
        startMember();

        assertThat(run("quorate", "ls", "/")).isEqualTo("zookeeper\n");
        await().atMost(LIMIT).until(() -> log("quorate-server").contains("StartCache: Wrote"));
        assertThat(log("quorate-server")).doesNotContain("[aot]", "[cds]");
        environment.put("QUORATE_CLI_JVM_FLAGS", LOG_CLASSES);
        assertThat(run("quorate", "ls", "/")).contains("java.lang.Object" + FROM_CACHE, TOOL_CLASS + " source: file:");
    }

    @Test
    void toolStartsSilentlyWithFlagsThatItsCacheDoesNotFit() throws Exception {
        for (String flags : List.of("-Xmx40g", "-Xshare:off", "--add-opens=java.base/java.nio=ALL-UNNAMED")) {
            environment.put("QUORATE_CLI_JVM_FLAGS", flags);
            for (String script : List.of("quorate", "kubectl-quorate")) {
                assertThat(run(script, "--version"))
                        .as(flags)
                        .startsWith("quorate ")
                        .hasLineCount(1);
            }
        }
    }

    @Test
    void withoutItsRuntimeItRunsOnTheJdkOfTheHost() throws Exception {
        succeed("chmod", "-R", "u+w", home.toString());
        succeed("rm", "-r", home.resolve("runtime").toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("QUORATE_CLI_JVM_FLAGS", "-XshowSettings:properties");

        assertThat(run("quorate", "--version")).contains("java.home = " + System.getProperty("java.home"));
    }

    @Test
    void runtimeHasWhatS3TheConsoleAndThreadDumpsNeed() throws Exception {
        ChildProcess member = startMember();
        run("quorate", "create", "/kept", "value");
        var ca = new TestCa("private");
        Path trusted = ca.writeTrustStore(folder.resolve("trusted.jks"), "JKS", "changeit");
        environment.put("QUORATE_CLI_JVM_FLAGS", "-Djavax.net.ssl.trustStore=" + trusted);
        environment.put("AWS_ACCESS_KEY_ID", TestS3.ACCESS_KEY);
        environment.put("AWS_SECRET_ACCESS_KEY", TestS3.SECRET_KEY);
        environment.put("AWS_REGION", "us-east-1");
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        try (var s3 = new TestS3(folder, "127.0.0.1", ca.issue("CN=s3", "127.0.0.1"))) {
            String backup = "s3://" + TestS3.BUCKET + "/zk.qbk";
            run("quorate", "backup", backup, "--s3-endpoint", s3.endpoint(), "--s3-path-style");
            assertThat(s3.bucket().resolve("zk.qbk")).isNotEmptyFile();
        }

        run("quorate", "report", "report.zip");
        try (var report = new ZipInputStream(Files.newInputStream(folder.resolve("report.zip")))) {
            var text = new StringBuilder();
            while (report.getNextEntry() != null) {
                text.append(new String(report.readAllBytes(), UTF_8));
            }
            assertThat(text).contains("Reference Handler");
        }
        assertThat(run("../runtime/bin/jcmd", Long.toString(member.handle().pid()), "Thread.print"))
                .contains("Reference Handler");

        start("quorate", "ui", "--port", Integer.toString(FreePorts.next()));
        String printed =
                await().atMost(LIMIT).until(() -> log("quorate"), text -> text.matches("(?s).*http://\\S+\n.*"));
        URI console = URI.create(printed.replaceAll("(?s).*(http://[^/]+).*", "$1/"));
        try (var page = console.toURL().openStream()) {
            assertThat(page).asString(UTF_8).contains("<html");
        }
        assertThat(home.resolve("licenses/java.txt")).content().contains("runtime/legal");
        assertThat(home.resolve("runtime/legal/java.xml/LICENSE")).content().contains("GNU General Public License");
    }

    @Test
    void toolLogsInToTheMemberWithKerberos() throws Exception {
        String service = "zookeeper/localhost@EXAMPLE.COM";
        String alice = "alice@EXAMPLE.COM";
        var kdc = new SimpleKdcServer();
        kdc.setWorkDir(folder.toFile());
        kdc.setKdcRealm("EXAMPLE.COM");
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(FreePorts.next());
        kdc.init();
        kdc.start();
        try {
            Path keytab = folder.resolve("both.keytab");
            kdc.createAndExportPrincipals(keytab.toFile(), service, alice);
            succeed(
                    "chmod",
                    "a+r",
                    keytab.toString(),
                    folder.resolve("krb5.conf").toString());
            String realm = "-Djava.security.krb5.conf=" + folder.resolve("krb5.conf");
            environment.putAll(Map.of("QUORATE_JVM_FLAGS", realm, "QUORATE_CLI_JVM_FLAGS", realm));
            startMember("quorate.kerberosKeytab=" + keytab);
            Path jaas = Files.writeString(folder.resolve("jaas.conf"), """
                    Client {
                      com.sun.security.auth.module.Krb5LoginModule required
                      useKeyTab=true storeKey=true doNotPrompt=true keyTab="%s" principal="%s";
                    };
                    """.formatted(keytab, alice));
            environment.putAll(Map.of("QUORATE_JAAS_CONFIG", jaas.toString(), "QUORATE_SERVER_PRINCIPAL", service));

            run("quorate", "create", "/own", "data", "--acl", "sasl:" + alice + ":r");

            assertThat(run("quorate", "get", "/own")).isEqualTo("data");
        } finally {
            kdc.stop();
            System.clearProperty("java.security.krb5.conf");
        }
    }

    /** Returns when the member has answered a read. */
    private ChildProcess startMember(String... settings) throws Exception {
        int clientPort = FreePorts.next();
        int adminPort = FreePorts.next();
        environment.put("QUORATE_SERVER", "127.0.0.1:" + clientPort);
        environment.put("QUORATE_ENDPOINTS", "127.0.0.1:" + adminPort);
        var config = new ArrayList<>(List.of(
                "dataDir=data",
                "clientPort=" + clientPort,
                "clientPortAddress=127.0.0.1",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + adminPort,
                "quorate.adminTokenFile=" + Files.writeString(folder.resolve("admin.token"), "t".repeat(64))));
        config.addAll(List.of(settings));
        ChildProcess member = start(
                "quorate-server", Files.write(folder.resolve("zoo.cfg"), config).toString());
        await().atMost(LIMIT).untilAsserted(() -> run("quorate", "get", "/"));
        return member;
    }

    private ChildProcess start(String script, String... arguments) throws IOException {
        processes.add(new ChildProcess(asUser(script, arguments), folder.resolve(script + ".log")));
        return processes.getLast();
    }

    private String log(String script) throws IOException {
        return Files.readString(folder.resolve(script + ".log"));
    }

    private String run(String script, String... arguments) throws Exception {
        return Programs.assertExit(0, asUser(script, arguments));
    }

    private static String succeed(String... command) throws Exception {
        return Programs.succeed(new ProcessBuilder(command));
    }

    /** Root would ignore the missing write permission, so it runs the scripts as another user. */
    private ProcessBuilder asUser(String script, String... arguments) {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        command.add(folder.resolve("current/bin").resolve(script).toString());
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).directory(folder.toFile());
        process.environment().clear();
        process.environment().putAll(environment);
        return process;
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }
}
