package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Encoding and validation of the peer addresses that members exchange. */
class PeerDirectoryTest {
    private static final Directory DIRECTORY = new Directory(
            0x300000007L,
            List.of(new PeerAddress(1, "zk-1.example", 2888), new PeerAddress(70_000, "fe80::1", 65_535)));

    @Test
    void directorySurvivesARoundTrip() throws UnknownHostException {
        var seen = Map.of(1, InetAddress.getByName("10.1.2.3"), 70_000, InetAddress.getByName("fd00::7"));
        for (var directory :
                List.of(new PeerDirectory(DIRECTORY, seen), new PeerDirectory(Directory.EMPTY, Map.of()))) {
            assertThat(PeerDirectory.decode(Unpooled.wrappedBuffer(directory.encode())))
                    .isEqualTo(directory);
        }
    }

    @Test
    void disksOfTheVotersFollowTheFieldsOfEarlierReleases() {
        var directory = new PeerDirectory(
                new Directory(DIRECTORY.version(), DIRECTORY.members(), Map.of(1, -5L, 70_000, 6L)), Map.of());
        assertThat(directory.encode()).startsWith(new PeerDirectory(DIRECTORY, Map.of()).encode());
        assertThat(PeerDirectory.decode(Unpooled.wrappedBuffer(directory.encode())))
                .isEqualTo(directory);
    }

    @Test
    void observedAddressesAreOptional() {
        var directory = new PeerDirectory(DIRECTORY, Map.of());
        byte[] bytes = directory.encode();
        assertThat(PeerDirectory.decode(Unpooled.wrappedBuffer(bytes, 0, bytes.length - Short.BYTES)))
                .isEqualTo(directory);
    }

    @Test
    void invalidAddressIsRejected() {
        var broken = Unpooled.buffer()
                .writeLong(1)
                .writeShort(0)
                .writeShort(1)
                .writeInt(3)
                .writeShort(5)
                .writeZero(5);
        assertThatThrownBy(() -> PeerDirectory.decode(broken)).hasMessageContaining("Invalid IP address");
    }

    @Test
    void truncatedDirectoryIsRejected() {
        byte[] bytes = new PeerDirectory(DIRECTORY, Map.of(7, InetAddress.getLoopbackAddress())).encode();
        int seenBytes = Short.BYTES + Integer.BYTES + Short.BYTES + 4;
        for (int length = 0; length < bytes.length; length++) {
            if (length == bytes.length - seenBytes) {
                continue; // a valid directory without the optional field
            }
            var cut = Unpooled.wrappedBuffer(Arrays.copyOf(bytes, length));
            assertThatThrownBy(() -> PeerDirectory.decode(cut)).isInstanceOf(CorruptedFrameException.class);
        }
    }

    @Test
    void oversizedDirectoryIsRejectedBeforeItIsRead() {
        var bytes = Unpooled.buffer().writeLong(1).writeShort(60_000);
        assertThatThrownBy(() -> PeerDirectory.decode(bytes)).hasMessageContaining("60000 members");
    }
}
