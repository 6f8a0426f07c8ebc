package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reading the configuration of the ZooKeeper to migrate, and which ensembles are refused. */
class SourceTest {
    private static final String SERVERS = """
            server.0=zk0:2888:3888
            server.1=zk1:2888:3888|10.0.0.1:2888:3888;2182
            server.2=[::1]:2888:3888:participant;0.0.0.0:2183
            server.9=zk9:2888:3888:observer
            """;

    @TempDir
    Path folder;

    private Source read(String text) throws IOException {
        return Source.read(Files.writeString(folder.resolve("zoo.cfg"), text));
    }

    @Test
    void readsTheServersOfADynamicConfigurationSavedOnWindows() throws IOException {
        Path dynamic = Files.writeString(folder.resolve("zoo.cfg.dynamic"), SERVERS.replace("\n", "\r\n"));

        Source source = read("\uFEFFclientPort=2181\r\ndynamicConfigFile=" + dynamic + "\r\n");

        assertThat(source.servers())
                .containsExactly(
                        new SourceServer(0, "zk0", 2888, 3888, 2181, true),
                        new SourceServer(1, "zk1", 2888, 3888, 2182, true),
                        new SourceServer(2, "::1", 2888, 3888, 2183, true),
                        new SourceServer(9, "zk9", 2888, 3888, 2181, false));
        assertThat(source.quorum()).isEqualTo(2);
    }

    @Test
    void refusesEnsemblesWhoseQuorumCannotBeTakenAwayInSteps() {
        assertThatThrownBy(() -> read("clientPort=2181")).hasMessageContaining("no server.N lines");
        assertThatThrownBy(() -> read("server.1=zk1:2888:3888")).hasMessageContaining("has 1. Use 'quorate import'");
        assertThatThrownBy(() -> read(SERVERS + "group.1=0:1:2")).hasMessageContaining("majority quorums");
    }

    @Test
    void readsLinesWithATlsAddress() throws IOException {
        String voters = "server.1=a:1:2;2181;2281\nserver.2=b:1:2|c:1:2;b:2182;b:2281\nserver.3=d:1:2;;2281\n";
        Source source = read(voters);

        assertThat(source.servers()).extracting(SourceServer::clientPort).containsExactly(2181, 2182, 0);
        assertThat(Source.lines(folder.resolve("zoo.cfg"))).containsEntry("secureClientPort", "2281");
        source.requireSameVoters(voters + "version=100000000");
    }

    @Test
    void readsLinesWithTabsAndAFinalSemicolon() throws IOException {
        assertThat(read(SERVERS.replace(":3888\n", ":\t3888;\n")).servers())
                .isEqualTo(read(SERVERS).servers());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zk9:2888:3888|10.0.0.9:2888:3888:observer",
                "zk9:2888:3888|10.0.0.9:2888:3888:observer;0.0.0.0:2181",
                "zk9:2888:3888:observer|10.0.0.9:2888:3888;2181",
                "zk9:2888:3888 | [::9]:2888:3888:OBSERVER | 10.0.0.9:2888:3888;"
            })
    void roleOnAnyAddressCounts(String line) throws IOException {
        Source source = read("clientPort=2181\n" + SERVERS.replace("zk9:2888:3888:observer", line));

        assertThat(source.servers().getLast()).isEqualTo(new SourceServer(9, "zk9", 2888, 3888, 2181, false));
        source.requireSameVoters(SERVERS);
    }

    @Test
    void hostNamedObserverIsAVoter() {
        assertThat(SourceServer.parse("server.1", "zk1:2888:3888|observer:2888:3888;observer:2181", 0)
                        .voter())
                .isTrue();
    }

    @Test
    void clientPortIsUnknownIfSeveralServersOnOneHostWouldShareIt() throws IOException {
        Source source = read("clientPort=2181\nserver.1=a:2888:3888\nserver.2=a:2889:3889\nserver.3=b:2888:3888");

        assertThat(source.servers()).extracting(SourceServer::clientPort).containsExactly(0, 0, 2181);
    }

    @Test
    void refusesTheConfigurationOfAMember() {
        assertThatThrownBy(() -> read(SERVERS + "quorate.adminTokenFile=token")).hasMessageContaining("a member's");
    }

    @Test
    void refusesALeaderWithOtherVoters() throws IOException {
        Source source = read(SERVERS);

        source.requireSameVoters(SERVERS + "version=100000000");
        assertThatThrownBy(() -> source.requireSameVoters(SERVERS.replace(":observer", "")))
                .hasMessageContaining("has the voters [0, 1, 2, 9]");
    }
}
