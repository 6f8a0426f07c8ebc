package dev.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.BadServer;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.StubHttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands against a fake S3 server that refuses as Amazon does, and with credential providers that fail. */
@Isolated
@Timeout(120)
class S3FailuresTest {
    private static final String PLACE = "s3://backups/";

    private final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /** The error codes with which requests such as "GET a.qbk" are refused. */
    private final Map<String, String> refusals = new ConcurrentHashMap<>();

    private final List<String> properties = new ArrayList<>();
    private final Cli cli = new Cli();
    private volatile boolean listsForever;
    private StubHttpServer server;
    private String endpoint;
    private byte[] backup;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        server = new StubHttpServer();
        server.on("/", this::serve);
        endpoint = server.url();
        set("aws.disableEc2Metadata", "true");
        set("aws.endpointUrl", endpoint);
        set("aws.region", "test");
        set("aws.configFile", folder.resolve("config"));
        set("aws.sharedCredentialsFile", folder.resolve("credentials"));
        set("aws.accessKeyId", "test");
        set("aws.secretAccessKey", "test");
        try (InputStream in = S3FailuresTest.class.getResourceAsStream("format/format-1.qbk")) {
            backup = in.readAllBytes();
        }
        List.of("a.qbk", "b.qbk", "c.qbk", "d.qbk").forEach(name -> objects.put(name, backup));
    }

    @AfterEach
    void stop() {
        server.close();
        properties.forEach(System::clearProperty);
    }

    @ParameterizedTest
    @ValueSource(strings = {"InvalidObjectState", "AccessDenied"})
    void unreadableObjectIsKeptAndStopsNothing(String code) {
        refusals.put("GET a.qbk", code);

        Cli.Run listing = cli.ok(s3("backups", PLACE));
        Cli.Run pruned = cli.ok(s3("prune", PLACE, "--keep=1", "--yes", "-o", "json"));

        assertThat(listing.out()).contains("b.qbk", "d.qbk");
        assertThat(listing.err()).contains("a.qbk");
        assertThat(pruned.json().get("unreadable").asInt()).isEqualTo(1);
        assertThat(objects).containsOnlyKeys("a.qbk", "d.qbk");
    }

    @Test
    void missingPermissionToReadIsAnError() {
        objects.keySet().forEach(name -> refusals.put("GET " + name, "AccessDenied"));

        assertThat(cli.fails(ExitCode.DENIED, s3("backups", PLACE))).contains("AccessDenied");
    }

    @Test
    void restoreOfAnArchivedBackupGivesTheNextStep() {
        refusals.put("GET a.qbk", "InvalidObjectState");

        assertThat(cli.fails(ExitCode.CONFLICT, s3("restore", PLACE + "a.qbk", "--data-dir", folder.resolve("data"))))
                .contains("is archived", "restore-object");
    }

    @Test
    void retainedBackupDoesNotProtectTheOthers() {
        refusals.put("DELETE a.qbk", "AccessDenied");

        assertThat(cli.fails(ExitCode.DENIED, s3("prune", PLACE, "--keep=1", "--yes")))
                .contains("Deleted 2 of 3 backups", "a.qbk");
        assertThat(objects).containsOnlyKeys("a.qbk", "d.qbk");
    }

    @Test
    void truncatedBackupIsMarked() throws IOException {
        objects.put("b.qbk", Arrays.copyOf(backup, backup.length - 20));
        objects.put("c.qbk", Arrays.copyOf(Arrays.copyOf(backup, backup.length - 20), backup.length));
        Files.write(folder.resolve("cut.qbk"), objects.get("b.qbk"));

        Cli.Run listing = cli.ok(s3("backups", PLACE, "-o", "json"));

        assertThat(listing.json().findValuesAsText("truncated")).containsExactly("false", "true", "true", "false");
        assertThat(listing.json().get(0).get("location").asText()).isEqualTo(PLACE + "a.qbk");
        assertThat(cli.ok("backups", folder.toString()).out()).containsPattern("truncated .*cut.qbk");
    }

    @Test
    @Tag("integration")
    void hugeOrEndlessListingFails() throws IOException {
        listsForever = true;
        assertThat(cli.fails(ExitCode.FAILED, s3("backups", PLACE))).contains("more than 1000 pages");
        try (var huge =
                BadServer.flooding("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n<ListBucketResult>", 16 << 20)) {
            endpoint = "http://" + huge.address();
            assertThat(cli.fails(ExitCode.UNREACHABLE, s3("backups", PLACE))).contains("larger than");
        }
    }

    @Test
    void refusedWebIdentityIsNamedAndRetryable() throws IOException {
        removeKeys();
        set("aws.roleArn", "arn:aws:iam::1:role/backup");
        set("aws.webIdentityTokenFile", Files.writeString(folder.resolve("token"), "secret-token"));

        assertThat(cli.fails(ExitCode.FAILED, s3("backups", PLACE)))
                .contains("web identity", "Not authorized to assume the role")
                .doesNotContain("AWS_ACCESS_KEY_ID", "secret-token");
    }

    @Test
    void credentialAgentThatIsDownIsNamedAndRetryable() {
        removeKeys();
        set("aws.containerCredentialsFullUri", "http://127.0.0.1:" + FreePorts.next() + "/credentials");

        assertThat(cli.fails(ExitCode.UNREACHABLE, s3("backups", PLACE)))
                .contains("container role", "Connection refused");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sso_session = s\nsso_account_id = 1\nsso_role_name = r\n[sso-session s]\nsso_region = test\nsso_start_url = http://127.0.0.1",
                "login_session = arn:aws:iam::1:user/test"
            })
    void profileThatNeedsALoginSaysSo(String profile) throws IOException {
        removeKeys();
        Files.writeString(folder.resolve("config"), "[default]\n" + profile);

        assertThat(cli.fails(ExitCode.FAILED, s3("backups", PLACE)))
                .contains("from the profile")
                .containsIgnoringCase("token")
                .doesNotContain("class path");
    }

    @Test
    void missingKeysArePermanent() throws IOException {
        Files.writeString(folder.resolve("config"), "[default]\nregion = test\n");
        System.clearProperty("aws.secretAccessKey");
        assertThat(cli.fails(ExitCode.DENIED, s3("backups", PLACE))).contains("set AWS_SECRET_ACCESS_KEY too");
        removeKeys();
        assertThat(cli.fails(ExitCode.DENIED, s3("backups", PLACE))).contains("set AWS_ACCESS_KEY_ID and");
    }

    private void set(String property, Object value) {
        properties.add(property);
        System.setProperty(property, value.toString());
    }

    private static void removeKeys() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    private String[] s3(Object... words) {
        return Clients.args(List.of("--s3-endpoint=" + endpoint, "--s3-path-style"), words);
    }

    /** Ignores ranges, as some storage does. */
    private void serve(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        String name = exchange.getRequestURI().getPath().replaceFirst("/backups/?", "");
        String refusal = refusals.get(method + " " + name);
        if (method.equals("POST")) {
            respond(
                    exchange,
                    403,
                    "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to assume"
                            + " the role</Message></Error></ErrorResponse>");
        } else if (refusal != null) {
            respond(exchange, 403, "<Error><Code>" + refusal + "</Code></Error>");
        } else if (name.isEmpty()) {
            respond(exchange, 200, listing());
        } else if (method.equals("DELETE")) {
            objects.remove(name);
            respond(exchange, 204, "");
        } else {
            respond(exchange, 200, Objects.requireNonNull(objects.get(name)));
        }
    }

    private String listing() {
        var xml = new StringBuilder("<ListBucketResult>");
        if (listsForever) {
            xml.append("<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>");
        }
        objects.forEach((name, bytes) ->
                xml.append("<Contents><Key>%s</Key><Size>%d</Size></Contents>".formatted(name, bytes.length)));
        return xml.append("</ListBucketResult>").toString();
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        respond(exchange, status, body.getBytes(UTF_8));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getResponseHeaders().add("Connection", "close"); // a reused connection waits for delayed ACKs
        StubHttpServer.respond(exchange, status, body);
    }
}
