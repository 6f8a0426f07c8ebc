package dev.quorate.ensemble;

import static dev.quorate.testkit.RawClient.framed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends malformed packets to a running member. The member must reply or close the connection, without failing or
 * affecting another client.
 */
@Tag("integration")
class MalformedBytesTest {
    private static final int CASES = Boolean.getBoolean("quorate.full") ? 100_000 : 5000;
    private static final int CASES_BETWEEN_CHECKS = 500;
    private static final int XID = 7;
    private static final int SET_DATA = 5;
    private static final int AUTH = 100;
    private static final int AUTH_XID = -4;
    private static final int AUTH_FAILED = -115;
    private static final int[] OPCODES = {
        -11,
        -10,
        -1,
        0,
        1,
        2,
        3,
        4,
        5,
        6,
        7,
        8,
        9,
        11,
        12,
        13,
        14,
        15,
        16,
        17,
        18,
        19,
        20,
        21,
        22,
        100,
        101,
        102,
        103,
        104,
        105,
        106,
        107,
        108,
        500,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE
    };
    private static final int[] LENGTHS = {-1, -2, 0, 1, 1 << 20, 1 << 28, Integer.MAX_VALUE, Integer.MIN_VALUE};

    private final Random random = new Random(0);

    @TempDir
    private Path folder;

    private TestEnsemble ensemble;
    private InetSocketAddress address;

    @BeforeEach
    void start() throws Exception {
        ensemble = new TestEnsemble(folder, 1, "jute.maxbuffer=100000", "maxClientCnxns=0");
        address = ensemble.socketAddress(1);
    }

    /** Fails if the member had a fatal failure. */
    @AfterEach
    void stop() {
        ensemble.close();
    }

    @SeededTest(fixed = 1, from = 20_261_121)
    void malformedPacketsAreAnsweredOrClosedWithoutAffectingOthers(Seeds seeds) {
        seeds.run(this::sendMalformedPackets);
    }

    private void sendMalformedPackets(long seed) throws IOException {
        random.setSeed(seed);
        try (var bystander = new RawClient(address)) {
            assertThat(bystander.handshake()).isPositive();
            for (int done = 0; done < CASES; ) {
                done += runCases(done);
                if (done % CASES_BETWEEN_CHECKS == 0) {
                    assertServed(bystander, "after case " + done);
                }
            }
            assertServed(bystander, "at the end");
        }
    }

    /** A client's identities are replicated with each of its writes, so their size must be bounded. */
    @Test
    void clientWithTooManyIdentitiesIsDisconnected() throws IOException {
        try (var bystander = new RawClient(address)) {
            assertThat(bystander.handshake()).isPositive();
            assertThat(errors(List.of(auth("u".repeat(90_000))), 5000)).isEqualTo(List.of(AUTH_FAILED));
            assertServed(bystander, "after a long name");
            var many =
                    IntStream.range(0, 50_000).mapToObj(i -> auth("user" + i)).toList();
            assertThat(errors(many, 0)).hasSizeLessThan(200).endsWith(AUTH_FAILED);
            assertServed(bystander, "after many names");
            assertThat(errors(List.of(auth("u".repeat(7000))), 5000))
                    .hasSize(5001)
                    .containsOnly(0);
            assertServed(bystander, "after many writes with a long but accepted name");
        }
    }

    /** Returns the error code of each reply, 0 for success, until the last reply or until the connection closes. */
    private List<Integer> errors(List<byte[]> auths, int writes) throws IOException {
        var packets = new ByteArrayOutputStream();
        auths.forEach(packets::writeBytes);
        byte[] setRoot = ByteBuffer.allocate(25)
                .putInt(21)
                .putInt(XID)
                .putInt(SET_DATA)
                .putInt(1)
                .put((byte) '/')
                .putInt(0)
                .putInt(-1)
                .array();
        for (int i = 0; i < writes; i++) {
            packets.writeBytes(setRoot);
        }
        var errors = new ArrayList<Integer>();
        try (var client = new RawClient(address)) {
            assertThat(client.handshake()).isPositive();
            var sending = Thread.ofVirtual().start(() -> {
                try {
                    client.sendBytes(packets.toByteArray());
                } catch (IOException closed) {
                    // The replies show why the member closed the connection.
                }
            });
            while (errors.size() < auths.size() + writes) {
                var reply = client.reply();
                if (reply == null) {
                    break;
                }
                errors.add(reply.error());
            }
            sending.interrupt();
        }
        return errors;
    }

    private static byte[] auth(String user) {
        byte[] credentials = (user + ":p").getBytes(StandardCharsets.UTF_8);
        return framed(ByteBuffer.allocate(26 + credentials.length)
                .putInt(AUTH_XID)
                .putInt(AUTH)
                .putInt(0)
                .putInt(6)
                .put("digest".getBytes(StandardCharsets.UTF_8))
                .putInt(credentials.length)
                .put(credentials)
                .array());
    }

    /** Runs cases on one connection until it closes, and returns how many ran. */
    private int runCases(int done) throws IOException {
        try (var client = new RawClient(address)) {
            if (random.nextInt(20) == 0) {
                client.sendBytes(beforeHandshake());
                client.awaitClose();
                return 1;
            }
            assertThat(client.handshake()).as("handshake of case %d", done).isPositive();
            int count = 0;
            boolean open = true;
            while (open && done + count < CASES && (done + ++count) % CASES_BETWEEN_CHECKS != 0) {
                open = isStillOpenAfter(client, bytes());
            }
            return Math.max(1, count);
        }
    }

    /** Sends a packet and then a ping. Returns true if the ping is answered, and false if the connection closes. */
    private static boolean isStillOpenAfter(RawClient client, byte[] bytes) throws IOException {
        try {
            client.sendBytes(bytes);
            client.ping();
        } catch (IOException closed) {
            return false;
        }
        for (var reply = client.reply(); reply != null; reply = client.reply()) {
            if (reply.xid() == RawClient.PING_XID) {
                return true;
            }
        }
        return false;
    }

    private byte[] beforeHandshake() {
        return switch (random.nextInt(4)) {
            case 0 -> noise(random.nextInt(200));
            case 1 -> framed(noise(random.nextInt(60)));
            case 2 ->
                ByteBuffer.allocate(8)
                        .putInt(LENGTHS[random.nextInt(LENGTHS.length)])
                        .putInt(0)
                        .array();
            default -> truncated(framed(RawClient.connectRequest()));
        };
    }

    /** Returns input for an established session. Most are complete packets, so that the next ping is parsed. */
    private byte[] bytes() {
        return switch (random.nextInt(13)) {
            case 12 -> auth("u".repeat(random.nextInt(300)) + random.nextInt());
            case 0 -> framed(noise(random.nextInt(100)));
            case 1, 2, 3 -> framed(request(noise(random.nextInt(100))));
            case 4, 5 -> framed(request(hugeLengths()));
            case 6 -> framed(request(path(deepPath())));
            case 7, 8 -> framed(request(path(oddPath())));
            case 9, 10 -> framed(truncated(request(path("/a/b" + random.nextInt(9)))));
            default ->
                ByteBuffer.allocate(4)
                        .putInt(random.nextBoolean() ? 100_001 : LENGTHS[random.nextInt(2)])
                        .array();
        };
    }

    private byte[] request(byte[] body) {
        return ByteBuffer.allocate(8 + body.length)
                .putInt(XID)
                .putInt(OPCODES[random.nextInt(OPCODES.length)])
                .put(body)
                .array();
    }

    private byte[] hugeLengths() {
        var body = ByteBuffer.allocate(4 * (1 + random.nextInt(12)));
        while (body.hasRemaining()) {
            body.putInt(LENGTHS[random.nextInt(LENGTHS.length)]);
        }
        return body.array();
    }

    /** Encodes a path, followed by random bytes that operations read as data, flags or versions. */
    private byte[] path(String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        byte[] rest = noise(random.nextInt(40));
        return ByteBuffer.allocate(4 + bytes.length + rest.length)
                .putInt(bytes.length)
                .put(bytes)
                .put(rest)
                .array();
    }

    private String deepPath() {
        return "/a".repeat(1 + random.nextInt(40_000));
    }

    private String oddPath() {
        return switch (random.nextInt(8)) {
            case 0 -> "";
            case 1 -> "a/b";
            case 2 -> "/a//b";
            case 3 -> "/a/../b";
            case 4 -> "/a\0b";
            case 5 -> "/a/";
            case 6 -> "/\ud7ff\uf000\ufff5";
            default -> "/" + "é".repeat(random.nextInt(2000));
        };
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] truncated(byte[] bytes) {
        return Arrays.copyOf(bytes, random.nextInt(bytes.length));
    }

    /** Asserts that the bystander's session still works and that a new session can be created. */
    private void assertServed(RawClient bystander, String when) throws IOException {
        assertThat(isStillOpenAfter(bystander, new byte[0]))
                .as("bystander %s", when)
                .isTrue();
        try (var newcomer = new RawClient(address)) {
            assertThat(newcomer.handshake()).as("a new session %s", when).isPositive();
        }
    }
}
