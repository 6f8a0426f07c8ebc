package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the requests that succeed only in the form in which their origin submits them. */
class SubmissionTest {
    private static final List<Acl> ONLY_ME = List.of(new Acl(Acl.ALL, new AuthIdentity("auth", "")));

    private final TestTree tree = new TestTree();
    private final Caller app = tree.digest("app");
    private final Caller root = TestTree.with(tree.caller, AuthIdentity.SUPER);

    private Outcome submit(Caller by, Command command) {
        var submission = tree.tree.submission(by, command);
        return tree.apply(submission.caller(), submission.command());
    }

    private static Command closing(String path) {
        return new Command.SetAcl(path, ONLY_ME, Command.ANY_VERSION);
    }

    @Test
    void ordinaryUserClosesANewTree() {
        for (var path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper")) {
            assertThat(submit(app, closing(path))).isInstanceOf(Outcome.StatResult.class);
        }
        assertFailed(submit(app, closing("/zookeeper/config")), ErrorCode.NO_AUTH);
    }

    @Test
    void clientThatDoesNotAdministerTheRootCannotSetTheSystemAcl() {
        submit(app, closing("/"));
        assertFailed(submit(tree.digest("eve"), closing("/zookeeper")), ErrorCode.NO_AUTH);
    }

    @Test
    void onlyTheInitialSystemAclCanBeReplacedWithoutPermission() {
        var eve = tree.digest("eve");
        var fromStaleMember = tree.tree.submission(eve, closing("/zookeeper"));
        submit(app, new Command.SetAcl("/zookeeper", Acl.READ_ONLY, 0));

        assertFailed(tree.apply(fromStaleMember.caller(), fromStaleMember.command()), ErrorCode.BAD_VERSION);
        assertFailed(submit(eve, closing("/zookeeper")), ErrorCode.NO_AUTH);
    }

    private static String line(int id, String client) {
        return "zk-" + id + ":2888:3888:participant;" + client;
    }

    private List<String> acceptedAddresses() {
        var pending = Objects.requireNonNull(
                Objects.requireNonNull(tree.tree.membership()).pending());
        return pending.members().stream()
                .map(SharedLoopback::unmark)
                .map(ConfigMember::address)
                .toList();
    }

    private void commit(String client) {
        var members =
                List.of(new ConfigMember(1, 11, true, line(1, client)), new ConfigMember(2, 22, true, line(2, client)));
        tree.apply(new Origin(0, 0, 0), Caller.ENSEMBLE, new Command.Final(0, 1, 2, members));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:12181", "localhost:12181", "[::1]:12181"})
    void membersOnDifferentHostsMayShareALoopbackClientAddress(String client) {
        var request = new Command.Reconfig("", "", "server.1=" + line(1, client) + ",server.2=" + line(2, client), -1);

        assertFailed(tree.apply(root, request), ErrorCode.BAD_ARGUMENTS); // as in every release
        assertThat(submit(root, request)).isInstanceOf(Outcome.ChangeAccepted.class);
        assertThat(acceptedAddresses()).containsExactly(line(1, client), line(2, client));
    }

    @Test
    void incrementalRequestAppliesOnlyToTheVersionThatItsOriginSaw() {
        var client = "127.0.0.1:12181";
        var request = new Command.Reconfig("server.3=" + line(3, client), "1", null, -1);
        commit(client);
        var stale = tree.tree.submission(root, request);
        commit(client);

        assertFailed(tree.apply(root, stale.command()), ErrorCode.BAD_VERSION);
        assertThat(submit(root, request)).isInstanceOf(Outcome.ChangeAccepted.class);
        assertThat(acceptedAddresses()).containsExactly(line(2, client), line(3, client));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2181;2281", "0.0.0.0:2181;[::1]:2281"})
    void tlsAddressIsRemovedBeforeTheRequestIsLogged(String client) {
        var request = new Command.Reconfig("", "", "server.1=" + line(1, client) + "\nserver.2=" + line(2, client), -1);

        assertFailed(tree.apply(root, request), ErrorCode.BAD_ARGUMENTS); // as in every release
        assertThat(submit(root, request)).isInstanceOf(Outcome.ChangeAccepted.class);
        assertThat(acceptedAddresses()).containsExactly(line(1, "zk-1:2181"), line(2, "zk-2:2181"));
    }

    @Test
    void memberWhoseClientPortIsNotPublishedCannotBeMadeTlsOnly() {
        var members = List.of(
                new ConfigMember(1, 11, true, "zk-1:2888:3888:participant"),
                new ConfigMember(2, 22, true, "zk-2:2888:3888:participant"));
        tree.apply(new Origin(0, 0, 0), Caller.ENSEMBLE, new Command.Final(0, 1, 2, members));

        var request = new Command.Reconfig("server.2=" + line(2, ";2281"), "", null, -1);
        assertFailed(submit(root, request), ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void memberWithOnlyATlsAddressJoinsWithoutAClientAddress() {
        commit("2181");
        var joining = "server.3=" + line(3, ";2281") + ",server.4=" + line(4, "2181;2281");

        assertThat(submit(root, new Command.Reconfig(joining, "1", null, -1)))
                .isInstanceOf(Outcome.ChangeAccepted.class);
        assertThat(acceptedAddresses())
                .containsExactly(line(2, "zk-2:2181"), "zk-3:2888:3888:participant", line(4, "zk-4:2181"));
    }

    @ParameterizedTest
    @ValueSource(strings = {";2181", ";2281", "2281;2281"})
    void requestThatWouldLeavePlaintextInPlaceOfTlsIsRefused(String client) {
        commit("2181");
        var request = new Command.Reconfig("server.2=" + line(2, client), "", null, -1);
        assertFailed(submit(root, request), ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void membersOnOneHostStillNeedTheirOwnClientAddress() {
        var request = new Command.Reconfig("", "", "server.1=a:1:2;127.0.0.1:5,server.2=a:3:4;127.0.0.1:5", -1);
        assertFailed(submit(root, request), ErrorCode.BAD_ARGUMENTS);
    }
}
