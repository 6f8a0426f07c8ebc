package dev.quorate.ensemble.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Request;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.openjdk.jol.info.GraphStats;

/** Compares what a waiting request is charged with the heap that it holds, for every opcode. */
class RequestHeapTest {
    private static final int ELEMENTS = 500;

    /** The objects of any request, which the limit on the number of requests bounds, and the enums that it names. */
    private static final int FIXED_BYTES = 512;

    private static final List<String> WRITES = List.of(
            "CREATE",
            "CREATE2",
            "CREATE_CONTAINER",
            "CREATE_TTL",
            "CREATE_IF_NOT_EXISTS",
            "DELETE",
            "SET_DATA",
            "CHECK",
            "CHECK_NOT_EXISTS",
            "REMOVE_RECURSIVE");
    private static final List<String> READS = List.of("GET_DATA", "GET_CHILDREN", "EXISTS", "FILTERED_LIST");

    @BeforeAll
    static void measureRecordsWithoutAnAgent() {
        for (String option : List.of("magicFieldOffset", "skipDynamicAttach", "skipHotspotSAAttach")) {
            System.setProperty("jol." + option, "true");
        }
    }

    static Stream<String> opcodes() {
        return Stream.of(OpCode.class.getDeclaredFields()).map(Field::getName);
    }

    /** The fields of a request: s is a string or a buffer, S a list of strings, A an ACL, and a digit that many zeros. */
    private static String layout(String opcode) {
        return switch (opcode) {
            case "CREATE", "CREATE2", "CREATE_CONTAINER", "CREATE_IF_NOT_EXISTS" -> "ssA4";
            case "CREATE_TTL" -> "ssA48";
            case "DELETE", "CHECK", "CHECK_NOT_EXISTS", "REMOVE_RECURSIVE", "ADD_WATCH" -> "s4";
            case "CHECK_WATCHES", "REMOVE_WATCHES" -> "sT";
            case "EXISTS", "GET_DATA", "GET_CHILDREN", "GET_CHILDREN2" -> "s1";
            case "FILTERED_LIST" -> "s2";
            case "SET_DATA" -> "ss4";
            case "SET_ACL" -> "sA4";
            case "GET_ACL", "SYNC", "SASL", "GET_EPHEMERALS", "GET_ALL_CHILDREN_NUMBER" -> "s";
            case "RECONFIG" -> "sss8";
            case "AUTH" -> "4ss";
            case "SET_WATCHES" -> "8SSS";
            case "SET_WATCHES2" -> "8SSSSS";
            case "PING", "WHO_AM_I", "CLOSE_SESSION", "ERROR" -> "";
            default -> throw new AssertionError("Add the layout of " + opcode);
        };
    }

    @ParameterizedTest
    @MethodSource("opcodes")
    void chargeCoversTheHeapAndIsNotFarAboveIt(String opcode) throws Exception {
        byte[] invalidUtf8 = new byte[1_000];
        invalidUtf8[0] = -1;
        for (byte[] text : List.of(new byte[0], new byte[1], new byte[1_000], invalidUtf8)) {
            for (byte[] packet : packets(opcode, text)) {
                ClientCodec.Packet decoded = ClientCodec.decodeRequest(packet, Integer.MAX_VALUE);
                assertThat(decoded.request()).isNotInstanceOf(Request.Malformed.class);
                long heapBytes = GraphStats.parseInstance(decoded.request()).totalSize();

                assertThat((long) decoded.heapBytes())
                        .as("the charge for %d bytes on the wire, with strings of %d", packet.length, text.length)
                        .isBetween(heapBytes - FIXED_BYTES, Math.max(packet.length, 3 * heapBytes) + FIXED_BYTES);
            }
        }
    }

    private static List<byte[]> packets(String opcode, byte[] text) throws Exception {
        if (!Set.of("MULTI", "MULTI_READ").contains(opcode)) {
            ByteBuffer out = header(opcode, text);
            write(layout(opcode), text, ELEMENTS, out);
            return List.of(written(out));
        }
        List<byte[]> packets = new ArrayList<>();
        for (String operation : opcode.equals("MULTI") ? WRITES : READS) {
            for (int aclEntries = 0; aclEntries <= 1; aclEntries++) {
                ByteBuffer out = header(opcode, text);
                for (int i = 0; i < ELEMENTS; i++) {
                    write(
                            layout(operation),
                            text,
                            aclEntries,
                            out.putInt(code(operation)).put(new byte[5]));
                }
                out.putInt(-1).put((byte) 1).putInt(-1);
                packets.add(written(out));
            }
        }
        return packets;
    }

    private static ByteBuffer header(String opcode, byte[] text) throws Exception {
        return ByteBuffer.allocate(6 * ELEMENTS * (text.length + 16)).putInt(1).putInt(code(opcode));
    }

    private static byte[] written(ByteBuffer out) {
        byte[] bytes = new byte[out.position()];
        out.get(0, bytes);
        return bytes;
    }

    private static int code(String opcode) throws Exception {
        return OpCode.class.getDeclaredField(opcode).getInt(null);
    }

    private static void write(String layout, byte[] text, int elements, ByteBuffer out) {
        layout.chars().forEach(field -> {
            switch (field) {
                case 's' -> out.putInt(text.length).put(text);
                case 'S' -> write("s".repeat(elements), text, 0, out.putInt(elements));
                case 'A' -> write("4ss".repeat(elements), text, 0, out.putInt(elements));
                case 'T' -> out.putInt(1); // a type of watcher
                default -> out.put(new byte[field - '0']);
            }
        });
    }
}
