package dev.quorate.ensemble.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which addresses a member dials and advertises. */
class PeerAddressBookTest {
    private static final PeerAddress SEED = new PeerAddress(1, "seed", 1);
    private static final PeerAddress MEMBER = new PeerAddress(2, "member", 1);
    private static final PeerAddress MOVED = new PeerAddress(2, "moved", 1);
    private static final PeerAddress NEW = new PeerAddress(3, "new", 1);

    private List<PeerAddress> dialed = List.of();
    private Directory advertised = Directory.EMPTY;
    private final PeerAddressBook book = new PeerAddressBook(9, new RecordingTransport(), List.of(SEED));

    @Test
    void seedsAreDialedOnlyOutsideAQuorum() {
        book.inForce(new Directory(5, List.of(MEMBER)), false);
        assertThat(dialed).containsExactly(MEMBER, SEED);
        assertThat(advertised).isEqualTo(new Directory(5, List.of(MEMBER)));
        book.setInSync(true);
        assertThat(dialed).containsExactly(MEMBER);
        book.setInSync(false);
        assertThat(dialed).containsExactly(MEMBER, SEED);
    }

    @Test
    void outdatedMemberDialsBothOldAndReportedAddresses() {
        book.inForce(new Directory(5, List.of(MEMBER)), false);
        book.onDirectory(new Directory(7, List.of(MOVED, NEW)));
        assertThat(dialed).containsExactly(MEMBER, MOVED, NEW, SEED);
        assertThat(advertised.version())
                .as("a peer's directory is not passed on")
                .isEqualTo(5);
        book.onDirectory(new Directory(6, List.of(NEW)));
        assertThat(dialed).as("an older directory is ignored").containsExactly(MEMBER, MOVED, NEW, SEED);
        book.inForce(new Directory(7, List.of(NEW)), false);
        assertThat(dialed).containsExactly(NEW, SEED);
    }

    @Test
    void memberInAQuorumDoesNotDialReportedAddresses() {
        book.inForce(new Directory(5, List.of(MEMBER)), false);
        book.setInSync(true);
        book.onDirectory(new Directory(7, List.of(NEW)));
        assertThat(dialed).containsExactly(MEMBER);
    }

    /** Config files for containers often have a wildcard in the member's own line. */
    @Test
    void wildcardHostIsReplacedByTheHostThatPeersReport() {
        List<ConfigMember> written = List.of(
                new ConfigMember(1, 5, true, "zoo1:1:2:participant;zoo1:3"),
                new ConfigMember(9, 5, true, "0.0.0.0:1:2:participant;0.0.0.0:3"));
        book.onDirectory(new Directory(0, List.of(new PeerAddress(9, "zoo9", 1), new PeerAddress(1, "0.0.0.0", 1))));
        assertThat(book.initialMembers(written))
                .extracting(ConfigMember::address)
                .containsExactly("zoo1:1:2:participant;zoo1:3", "zoo9:1:2:participant;zoo9:3");
    }

    private final class RecordingTransport implements Transport {
        @Override
        public void setPeers(Directory own, List<PeerAddress> now) {
            advertised = own;
            dialed = now;
        }

        @Override
        public void start(Listener listener, LocalInfo self) {}

        @Override
        public void updateLocalInfo(LocalInfo self) {}

        @Override
        public void send(int peer, long link, Message message) {}

        @Override
        public void flush() {}

        @Override
        public long queuedBytes(int peer, long link) {
            return 0;
        }

        @Override
        public void disconnect(int peer, long link, String reason) {}
    }
}
