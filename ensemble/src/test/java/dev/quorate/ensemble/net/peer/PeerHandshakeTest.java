package dev.quorate.ensemble.net.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.rollback.FakeRollbackPorts;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.peer.HandshakeAction.Cause;
import dev.quorate.ensemble.zab.PeerInfo;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Member 1 accepts a connection. The hellos are recorded from real processes of member 2. */
class PeerHandshakeTest {
    private static final byte[] HELLO_OF_0_6 = HexFormat.of()
            .parseHex("515250520003000000022deeb22768c2f2b000000000000000010000000003e8a5dd1c36b4b4810000000000"
                    + "0000000000004d85d7ebf44987050ff9c90823a33d53f83b903de6ee4023ac9d6e9c049309c50005302e362e300101");
    private static final byte[] HELLO_OF_0_8 = HexFormat.of()
            .parseHex(
                    "515250520003000000021354737b4cd466d900000000000000010000000003498940631eaf3dec0000000000"
                            + "000000000000c4cea9dd80f457a0fbfc3fef23abc4fa3bb19d55a3cd10ab5a2a080746d851b50005302e382e30010101000000");

    /** The bytes up to the nonce, with which the hello of the first releases ends. */
    private static final int FIRST_FIELDS_BYTES = 82;

    private final PeerHandshake handshake = accept();

    @Test
    void oldReleaseIsRefusedAndToldTheWayOut() {
        List<HandshakeAction> actions = handshake.onFrame(FrameKind.HELLO, HELLO_OF_0_6, 0);

        var refused = (HandshakeAction.Refused) actions.getFirst();
        assertThat(refused.cause()).isEqualTo(Cause.OLD_RELEASE);
        assertThat(refused.reason())
                .contains("member 2 runs release \"0.6.0\"", "Upgrade all members to 0.9.0 first", "stop all members");
        var sent = (HandshakeAction.Send) actions.get(1);
        assertThat(sent.kind()).isEqualTo(FrameKind.REFUSAL);
        assertThat(sent.body()).asString(UTF_8).isEqualTo(refused.reason());
        assertThat(handshake.isClosed()).isTrue();
    }

    @Test
    void helloWithoutAReleaseIsRefused() {
        byte[] hello = Arrays.copyOf(HELLO_OF_0_6, FIRST_FIELDS_BYTES);
        var refused = (HandshakeAction.Refused)
                handshake.onFrame(FrameKind.HELLO, hello, 0).getFirst();
        assertThat(refused.reason()).contains("member 2 runs a release before 0.4.0");
    }

    @Test
    void helloOfTheLastReleaseIsAcceptedAndItsFieldsKeepTheirPlaces() {
        handshake.onFrame(FrameKind.HELLO, HELLO_OF_0_8, 0);
        assertThat(handshake.isClosed()).isFalse();
        assertThat(handshake.peerHello().encode()).startsWith(HELLO_OF_0_8);
    }

    @Test
    void framesAfterTheDeadlineAreIgnored() {
        handshake.onFrame(FrameKind.HELLO, HELLO_OF_0_8, 0);
        assertThat(handshake.onTimer(HandshakeAction.Timer.DEADLINE))
                .containsExactly(new HandshakeAction.Close("the handshake timed out"));
        assertThat(handshake.onFrame(FrameKind.PROOF, new byte[PeerProof.BYTES], 0))
                .isEmpty();
        assertThat(handshake.isClosed()).isTrue();
    }

    private static PeerHandshake accept() {
        var start = TestPeer.defaultWatermark(1);
        var admission = new PeerAdmission(
                null, new FakeRollbackPorts().newDetector(start, List.of()), new TwinDetector(() -> 0, 1_000));
        admission.setLocalInfo(new LocalInfo(1, "", new PeerInfo(start.incarnation(), start.boot(), false, 3)));
        var remote = new PeerHandshake.Remote() {
            @Override
            public String host() {
                return "192.0.2.2";
            }

            @Override
            public @Nullable String checkCertificate(int member) {
                return null;
            }
        };
        var accepted = new PeerHandshake(admission, null, remote, new byte[PeerHello.NONCE_BYTES]);
        accepted.onConnected(0, 1_000);
        return accepted;
    }
}
