package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.MemberStatus.Member;
import dev.quorate.admin.ReconfigRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a reconfig is sent as an incremental change, or as the complete member list if an added server line has no
 * client address.
 */
class ReconfigRequestsTest {
    private static final List<Member> CURRENT = List.of(
            new Member(1, Member.VOTER, "a:1:2:participant;3", "1"),
            new Member(2, Member.VOTER, "b:1:2:participant;3", "2"),
            new Member(3, Member.OBSERVER, "c:1:2:observer", "3"));

    @Test
    void linesWithClientAddressesAreSentAsAChange() {
        List<String> add = List.of("server.4=d:1:2:participant;3");

        assertThat(ReconfigRequests.of(CURRENT, add, List.of(1)))
                .isEqualTo(ReconfigRequest.incremental(add, List.of(1)));
    }

    @Test
    void lineWithoutAClientAddressIsSentInACompleteList() {
        List<String> add = List.of("server.2=b:1:2:participant", "server.4=d:1:2:participant");

        assertThat(ReconfigRequests.of(CURRENT, add, List.of(1)).members())
                .containsExactly("server.3=c:1:2:observer", "server.2=b:1:2:participant", "server.4=d:1:2:participant");
    }
}
