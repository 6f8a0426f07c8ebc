package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.flexible.QuorumHierarchical;
import org.junit.jupiter.api.Test;

/** Compares the quorums of random groups and weights with ZooKeeper's, and checks the order in which servers stop. */
class QuorumsTest {
    private static final List<SourceServer> SERVERS = IntStream.rangeClosed(1, 6)
            .mapToObj(id -> new SourceServer(id, "127.0.0.1", 2880 + id, 3880 + id, 0, true))
            .toList();

    @SeededTest(fixed = 100)
    void quorumsAreThoseOfZooKeeper(Seeds seeds) {
        seeds.run(seed -> {
            Map<String, String> lines = lines(new Random(seed));
            var properties = new Properties();
            properties.putAll(lines);
            var expected = new QuorumHierarchical(properties);
            Quorums quorums = Quorums.of(SERVERS, lines);
            assertThat(Quorums.of(SERVERS, ServerReport.assignments(expected.toString())))
                    .isEqualTo(quorums);
            for (int bits = 0; bits < 1 << SERVERS.size(); bits++) {
                int chosen = bits;
                List<SourceServer> some = SERVERS.stream()
                        .filter(server -> (chosen >> (server.id() - 1) & 1) == 1)
                        .toList();
                assertThat(quorums.isQuorum(some))
                        .as("%s of %s", some, lines)
                        .isEqualTo(expected.containsQuorum(new HashSet<>(
                                some.stream().map(SourceServer::id).toList())));
            }
        });
    }

    @SeededTest(fixed = 100)
    void stoppingSpareFollowersLeavesAQuorumThatNeedsEachServer(Seeds seeds) {
        seeds.run(seed -> {
            var random = new Random(seed);
            Quorums quorums = Quorums.of(SERVERS, lines(random));
            for (SourceServer leader : SERVERS) {
                var left = new ArrayList<>(Quorums.without(SERVERS, leader));
                if (quorums.canDependOn(leader, left)) {
                    for (var spare = quorums.spare(leader, left);
                            !spare.isEmpty();
                            spare = quorums.spare(leader, left)) {
                        left.remove(spare.get(random.nextInt(spare.size())));
                    }
                    left.add(leader);
                    assertThat(quorums.isQuorum(left)).isTrue();
                    assertThat(left).noneMatch(server -> quorums.isQuorum(Quorums.without(left, server)));
                }
            }
        });
    }

    @Test
    void wordInPlaceOfAWeightIsRefused() {
        assertThatThrownBy(() -> Quorums.of(SERVERS, Map.of("weight.2", "heavy")))
                .hasMessageContaining("weight.2 has 'heavy'");
    }

    private static Map<String, String> lines(Random random) {
        var lines = new TreeMap<String, String>();
        int groups = 1 + random.nextInt(3);
        for (SourceServer server : SERVERS) {
            lines.put("server." + server.id(), "127.0.0.1:" + server.quorumPort() + ":" + server.electionPort());
            lines.merge("group." + random.nextInt(groups), Long.toString(server.id()), (ids, id) -> ids + ":" + id);
            if (random.nextBoolean()) {
                lines.put("weight." + server.id(), Integer.toString(random.nextInt(5)));
            }
        }
        return lines;
    }
}
