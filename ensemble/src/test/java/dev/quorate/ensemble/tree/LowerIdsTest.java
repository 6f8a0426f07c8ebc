package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that lower ids pass the frozen rules of a reconfig, but only beside a member that has always been alone. */
class LowerIdsTest {
    private static final Configuration ALONE = single("");

    private static Configuration single(String address) {
        return new Configuration(Zxid.of(2, 5), 3, 3, List.of(new ConfigMember(3, 7, true, address)), null);
    }

    private static List<ConfigMember> proposed(List<ServerLine> lines) throws Exception {
        var request =
                SharedLoopback.mark(new Command.Reconfig("", "", ServerLines.text(lines), ALONE.version()), ALONE);
        return LowerIds.unmark(
                ReconfigParser.requestedMembers(request, ALONE).stream()
                        .map(SharedLoopback::unmark)
                        .toList(),
                ALONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ";2181", ";127.0.0.1:2181"})
    void leaderProposesWhatWasAskedFor(String client) throws Exception {
        var lines =
                ServerLines.parseAll("server.0=[fd00::1]:1:2@,server.2=b:1:2:observer@,server.3=c:1:2@,server.4=d:1:2@"
                        .replace("@", client));
        assertThat(proposed(LowerIds.mark(lines, ALONE)))
                .containsExactlyInAnyOrderElementsOf(lines.stream()
                        .map(line -> new ConfigMember(line.id(), 0, !line.observer(), line.text()))
                        .toList());
    }

    @Test
    void idsOfAnEnsembleThatHasShrunkStayRemoved() throws Exception {
        var lines = ServerLines.parseAll("server.1=a:1:2,server.3=c:1:2");
        assertThat(LowerIds.mark(lines, single("c:1:2:participant"))).isEqualTo(lines);
    }

    @Test
    void markThatAClientWroteLeavesTheConfigurationValid() throws Exception {
        var lines = ServerLines.parseAll("server.4=a.id-1.invalid:1:2,server.5=b.id-1.invalid:1:2,"
                + "server.6=c.id-3.invalid:1:2,server.7=.id-2.invalid:1:2");
        assertThat(proposed(lines)).map(ConfigMember::id).containsExactly(1, 5, 6, 7);
    }
}
