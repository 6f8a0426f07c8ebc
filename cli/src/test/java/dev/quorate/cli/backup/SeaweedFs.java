package dev.quorate.cli.backup;

import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.TestS3;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs SeaweedFS on loopback, with the credentials of {@link TestS3}. */
final class SeaweedFs implements AutoCloseable {
    private final int port = FreePorts.next();
    private final ChildProcess process;

    static boolean isInstalled() throws InterruptedException {
        try {
            return Programs.run(new ProcessBuilder("weed", "version")).exitCode() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    SeaweedFs(Path folder) throws IOException {
        Files.writeString(folder.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(TestS3.ACCESS_KEY, TestS3.SECRET_KEY));
        var command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr",
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-volume.max=32",
                "-volume.minFreeSpace=200MiB",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        for (String part : List.of("master", "volume", "filer", "s3")) {
            command.add("-" + part + ".port=" + (part.equals("s3") ? port : FreePorts.next()));
            command.add("-" + part + ".port.grpc=" + FreePorts.next());
        }
        var weed = new ProcessBuilder(command).directory(folder.toFile());
        weed.environment().keySet().retainAll(List.of("PATH"));
        process = new ChildProcess(weed, folder.resolve("weed.log"));
    }

    String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns when the bucket can store an object. */
    void createBucket(String name) {
        var patiently = await().atMost(Duration.ofMinutes(3))
                .failFast(() -> process.checkAlive("SeaweedFS"))
                .ignoreExceptionsInstanceOf(SdkException.class);
        try (var s3 = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false)))
                .endpointOverride(URI.create(endpoint()))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(TestS3.ACCESS_KEY, TestS3.SECRET_KEY))
                .build()) {
            patiently.untilAsserted(() -> s3.createBucket(create -> create.bucket(name)));
            patiently.untilAsserted(
                    () -> s3.putObject(put -> put.bucket(name).key("probe"), RequestBody.fromString("probe")));
        }
    }

    @Override
    public void close() {
        process.kill();
    }
}
