package dev.quorate.ensemble.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.port.Transport.Directory;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerAddressBookTest {
    private static final PeerAddress SEED = new PeerAddress(1, "seed", 1);
    private static final PeerAddress MEMBER = new PeerAddress(2, "member", 1);
    private static final PeerAddress MOVED = new PeerAddress(2, "moved", 1);
    private static final PeerAddress NEW = new PeerAddress(3, "new", 1);

    private List<PeerAddress> called = List.of();
    private Directory told = Directory.EMPTY;
    private final PeerAddressBook contacts = new PeerAddressBook(9, new Recorded(), List.of(SEED));

    @Test
    void theConfigurationInForceIsCalledAndToldAndSeedsOnlyOutsideOfAQuorum() {
        contacts.inForce(new Directory(5, List.of(MEMBER)));
        assertThat(called).containsExactly(MEMBER, SEED);
        assertThat(told).isEqualTo(new Directory(5, List.of(MEMBER)));
        contacts.setInSync(true);
        assertThat(called).containsExactly(MEMBER);
        contacts.setInSync(false);
        assertThat(called).containsExactly(MEMBER, SEED);
    }

    @Test
    void whoMissedChangesCallsThoseItHearsOfAtBothTheirAddresses() {
        contacts.inForce(new Directory(5, List.of(MEMBER)));
        contacts.onDirectory(new Directory(7, List.of(MOVED, NEW)));
        assertThat(called).containsExactly(MEMBER, MOVED, NEW, SEED);
        assertThat(told.version()).as("what it only heard of is not passed on").isEqualTo(5);
        contacts.onDirectory(new Directory(6, List.of(NEW)));
        assertThat(called).as("older news").containsExactly(MEMBER, MOVED, NEW, SEED);
        contacts.inForce(new Directory(7, List.of(NEW)));
        assertThat(called).containsExactly(NEW, SEED);
    }

    @Test
    void aMemberInAQuorumCallsNobodyThatItOnlyHeardOf() {
        contacts.inForce(new Directory(5, List.of(MEMBER)));
        contacts.setInSync(true);
        contacts.onDirectory(new Directory(7, List.of(NEW)));
        assertThat(called).containsExactly(MEMBER);
    }

    /** Config files for containers often have a wildcard in the member's own line. */
    @Test
    void whoKnowsNoAddressOfItsOwnIsFoundedWithTheOneThatPeersKnow() {
        List<ConfigMember> written = List.of(new ConfigMember(1, 5, true, "zoo1:1:2:participant;zoo1:3"),
                new ConfigMember(9, 5, true, "0.0.0.0:1:2:participant;0.0.0.0:3"));
        contacts.onDirectory(new Directory(0, List.of(new PeerAddress(9, "zoo9", 1), new PeerAddress(1, "0.0.0.0", 1))));
        assertThat(contacts.initialMembers(written)).extracting(ConfigMember::address)
                .containsExactly("zoo1:1:2:participant;zoo1:3", "zoo9:1:2:participant;zoo9:3");
    }

    private final class Recorded implements Transport {
        @Override
        public void setPeers(Directory own, List<PeerAddress> now) {
            told = own;
            called = now;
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
