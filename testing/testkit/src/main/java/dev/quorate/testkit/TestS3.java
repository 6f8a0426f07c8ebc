package dev.quorate.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a real S3 server for tests, {@code rclone serve s3}, with one bucket that is a local directory. Clients must use
 * path-style addressing.
 */
public final class TestS3 implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";

    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final ChildProcess process;
    private final Path bucket;
    private final String endpoint;

    /** Returns whether an rclone with this server, 1.65 or later, is installed. */
    public static boolean isInstalled() throws InterruptedException {
        try {
            var help = Programs.run(new ProcessBuilder("rclone", "serve", "s3", "--help"));
            return help.exitCode() == 0 && help.output().contains("--auth-key");
        } catch (IOException missing) {
            return false;
        }
    }

    /**
     * Starts the server, and waits until it listens.
     *
     * @param host the IPv4 address of this machine to listen on
     * @param certificate null for plain HTTP
     */
    public TestS3(Path folder, String host, @Nullable Credential certificate) throws IOException, InterruptedException {
        Path root = folder.resolve("objects");
        bucket = Files.createDirectories(root.resolve(BUCKET));
        String address = host + ":" + FreePorts.next();
        endpoint = (certificate == null ? "http://" : "https://") + address;
        var command = new ArrayList<>(List.of("rclone", "serve", "s3", root.toString(), "--addr", address));
        // Tests change the files directly, so nothing may stay cached. With 0, a timer of rclone takes a whole CPU.
        command.addAll(
                List.of("--auth-key", ACCESS_KEY + "," + SECRET_KEY, "--dir-cache-time", "100us", "--config", ""));
        if (certificate != null) {
            command.add("--cert=" + Files.writeString(folder.resolve("s3.crt"), certificate.certificatePem()));
            command.add("--key=" + Files.writeString(folder.resolve("s3.key"), certificate.keyPem()));
        }
        Path log = Files.createTempFile(folder, "rclone", ".log");
        process = new ChildProcess(new ProcessBuilder(command), log);
        Instant deadline = Instant.now().plus(START_LIMIT);
        while (!Files.readString(log).contains("Starting s3 server")) {
            if (!process.isAlive() || Instant.now().isAfter(deadline)) {
                close();
                throw new IOException("rclone did not start: " + process.logTail());
            }
            Thread.sleep(20); // Polling interval: rclone cannot notify this process.
        }
    }

    public String endpoint() {
        return endpoint;
    }

    /** Returns the directory whose files are the bucket's objects. */
    public Path bucket() {
        return bucket;
    }

    @Override
    public void close() {
        process.kill();
    }
}
