package dev.quorate.ensemble.wire.history;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests frames that have a right checksum, but that no member sends. */
class HistoryCodecTest {
    private static final String ZXID_AND_TIME = "00000000000000010000000000000001";

    @ParameterizedTest
    @ValueSource(
            strings = {"01", "02", "0200", "0300", "02" + ZXID_AND_TIME + "7ffffff0", "02" + ZXID_AND_TIME + "ffffffff"
            })
    void emptyOrInconsistentFrameIsRefused(String hex) {
        byte[] content = HexFormat.of().parseHex(hex);
        var crc = new CRC32C();
        crc.update(content);
        byte[] frame = new byte[8 + content.length];
        ByteBuffer.wrap(frame)
                .putInt(content.length)
                .putInt((int) crc.getValue())
                .put(content);

        assertThatThrownBy(() -> read(frame)).isInstanceOf(IOException.class);
    }

    @Test
    void longErrorIsShortened() {
        assertThatThrownBy(() -> read(HistoryCodec.encodeError("x".repeat(5000))))
                .hasMessage("x".repeat(1000));
    }

    private static void read(byte[] frame) throws IOException {
        HistoryCodec.read(new DataInputStream(new ByteArrayInputStream(frame)));
    }
}
