package dev.quorate.cli.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.StubHttpServer;
import dev.quorate.testkit.TestCa;
import dev.quorate.testkit.TestProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists backups with a web identity, in a process whose environment names a proxy. One local server is S3 and STS. */
@Tag("integration")
class S3ProxyTest {
    private static final String CREDENTIALS = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
              <AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey><SessionToken>c</SessionToken>
              <Expiration>2099-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""";

    private final TestCa ca = new TestCa("storage");
    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final int port = server.getAddress().getPort();
    private final Set<String> tunneledHosts = new ConcurrentSkipListSet<>();

    S3ProxyTest() throws IOException {
        server.setHttpsConfigurator(new HttpsConfigurator(
                ca.issue("CN=storage", "s3.corp.test", "sts.test").context()));
        server.createContext("/", exchange -> {
            String body = exchange.getRequestMethod().equals("POST") ? CREDENTIALS : "<ListBucketResult/>";
            StubHttpServer.respond(exchange, 200, body.getBytes(UTF_8));
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "HTTPS_PROXY, u:p%40@, '', s3.corp.test sts.test",
        "https_proxy, '', .corp.test, sts.test",
        "HTTP_PROXY, '', '', s3.corp.test sts.test",
        "HTTP_PROXY HTTPS_PROXY, '', '.svc,.corp.test', sts.test"
    })
    void storageAndCredentialsUseTheProxy(
            String variables, String login, String noProxy, String hosts, @TempDir Path folder) throws Exception {
        try (var proxy = TestProxy.start(port, request -> {
            tunneledHosts.add(request.split("[ :]", 3)[1]);
            return login.isEmpty() || request.contains("Basic dTpwQA==");
        })) {
            ProcessBuilder command = listBackups(folder);
            for (String variable : variables.split(" ")) {
                command.environment().put(variable, "http://" + login + proxy.address());
            }
            command.environment().put("NO_PROXY", noProxy);

            var finished = Programs.run(command, Duration.ofMinutes(2));

            assertThat(finished.exitCode()).as(finished.output()).isZero();
            assertThat(String.join(" ", tunneledHosts)).isEqualTo(hosts);
        }
    }

    @Test
    void refusedTunnelNamesTheProxyAndTheWayAroundIt(@TempDir Path folder) throws Exception {
        try (var proxy = TestProxy.start(port, request -> false)) {
            ProcessBuilder command = listBackups(folder);
            command.environment().put("HTTPS_PROXY", "http://" + proxy.address());
            command.environment().put("NO_PROXY", "sts.test");

            var finished = Programs.run(command, Duration.ofMinutes(2));

            assertThat(finished.exitCode()).as(finished.output()).isEqualTo(3);
            assertThat(finished.output()).containsSubsequence("407", "list the storage in NO_PROXY");
        }
    }

    private ProcessBuilder listBackups(Path folder) throws IOException {
        var command = new ProcessBuilder(Jvm.running(
                "dev.quorate.cli.Main",
                "backups",
                "s3://backups/",
                "--s3-path-style",
                "--s3-endpoint=https://s3.corp.test:" + port,
                "--s3-cacert=" + Files.writeString(folder.resolve("ca.crt"), ca.pem())));
        command.command()
                .addAll(
                        1,
                        List.of(
                                "-Duser.home=" + folder,
                                "-Djdk.net.hosts.file="
                                        + Files.writeString(
                                                folder.resolve("hosts"), "127.0.0.1 s3.corp.test sts.test\n"),
                                "-Djavax.net.ssl.trustStore="
                                        + ca.writeTrustStore(folder.resolve("ca.jks"), "JKS", "unused")));
        command.environment().clear();
        command.environment()
                .putAll(Map.of(
                        "AWS_EC2_METADATA_DISABLED", "true",
                        "AWS_ENDPOINT_URL", "https://sts.test:" + port,
                        "AWS_REGION", "test",
                        "AWS_ROLE_ARN", "arn:aws:iam::1:role/backup",
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                                Files.writeString(folder.resolve("token"), "token")
                                        .toString()));
        return command;
    }
}
