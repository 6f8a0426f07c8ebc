package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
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
    private static final Command SAME_ACL = new Command.SetAcl("/zookeeper", Acl.READ_ONLY, -1);
    private static final Command.Op SAME_DATA = new Command.SetData("/zookeeper", Bytes.EMPTY, -1);

    private final TestTree tree = new TestTree();
    private final Caller app = tree.digest("app");
    private final Caller root = TestTree.with(tree.caller, AuthIdentity.SUPER);

    private Outcome submit(Caller by, Command command) {
        return apply(by, command, tree.tree.submission(by, command));
    }

    private Outcome apply(Caller by, Command requested, Submission submission) {
        var outcome = tree.apply(submission.caller(), submission.command());
        return submission.needsAnswer() ? tree.tree.answer(by, requested, outcome) : outcome;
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

    private static Command.Op creating(String path) {
        return new Command.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT);
    }

    @Test
    void onlyAnAdministratorOfTheRootWritesBack() {
        submit(app, closing("/"));
        submit(app, SAME_ACL);
        for (var command : List.of(SAME_ACL, SAME_DATA, creating("/zookeeper/quota"))) {
            assertFailed(submit(tree.digest("eve"), command), ErrorCode.NO_AUTH);
        }
        assertThat(submit(tree.digest("eve"), new Command.Multi(List.of(SAME_DATA))))
                .isEqualTo(new Outcome.MultiFailed(List.of(ErrorCode.NO_AUTH)));

        assertThat(submit(app, SAME_ACL)).isInstanceOf(Outcome.StatResult.class);
        assertThat(submit(app, SAME_DATA)).isInstanceOf(Outcome.StatResult.class);
        assertFailed(submit(app, creating("/zookeeper/quota")), ErrorCode.NODE_EXISTS);
    }

    @Test
    void writeBackGivesNoRightToChangeAnything() {
        submit(app, SAME_ACL);
        for (var command : List.of(
                new Command.SetAcl("/zookeeper", Acl.OPEN, -1),
                new Command.SetData("/zookeeper", Bytes.utf8("new"), -1),
                new Command.SetData("/zookeeper/config", Bytes.EMPTY, -1),
                new Command.SetAcl("/zookeeper/config", Acl.READ_ONLY, -1),
                new Command.Create("/zookeeper/quota", null, Acl.OPEN, CreateMode.PERSISTENT_SEQUENTIAL),
                creating("/zookeeper/new"))) {
            assertFailed(submit(app, command), ErrorCode.NO_AUTH);
        }
        assertThat(submit(app, new Command.Multi(List.of(SAME_DATA, creating("/zookeeper/new")))))
                .isEqualTo(new Outcome.MultiFailed(List.of(ErrorCode.OK, ErrorCode.NO_AUTH)));
    }

    @Test
    void backupOfZooKeeperOpensTheSystemZnodeAsItWasThere() {
        submit(app, closing("/"));
        for (var command : List.of(SAME_DATA, new Command.SetAcl("/zookeeper", Acl.OPEN, -1), SAME_DATA)) {
            assertThat(submit(app, command)).isInstanceOf(Outcome.StatResult.class);
        }
        assertThat(submit(app, creating("/zookeeper/new"))).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void systemZnodeWithAnotherAclTakesNoWriteBack() {
        var owners = List.of(new Acl(Acl.ALL, new AuthIdentity("digest", "owner:hash")));
        submit(app, new Command.SetAcl("/zookeeper", owners, -1));
        for (var command : List.of(SAME_ACL, SAME_DATA, creating("/zookeeper/quota"))) {
            assertFailed(submit(app, command), ErrorCode.NO_AUTH);
        }
    }

    @Test
    void writeBackFromAStaleMemberRevertsNoChange() {
        submit(app, SAME_ACL);
        var multi = new Command.Multi(List.of(SAME_DATA));
        var data = tree.tree.submission(app, SAME_DATA);
        var inMulti = tree.tree.submission(app, multi);
        var acl = tree.tree.submission(app, SAME_ACL);

        submit(root, new Command.SetData("/zookeeper", Bytes.utf8("new"), -1));
        assertFailed(apply(app, SAME_DATA, data), ErrorCode.BAD_VERSION);
        assertThat(apply(app, multi, inMulti)).isEqualTo(new Outcome.MultiFailed(List.of(ErrorCode.BAD_VERSION)));
        submit(root, new Command.SetAcl("/zookeeper", Acl.OPEN, -1));
        assertFailed(apply(app, SAME_ACL, acl), ErrorCode.BAD_VERSION);
    }

    @Test
    void writeBackThatAnotherOvertakesSucceeds() {
        for (var command : List.of(SAME_ACL, SAME_DATA)) {
            var overtaken = tree.tree.submission(app, command);
            var first = submit(app, command);
            assertThat(apply(app, command, overtaken)).isEqualTo(first).isInstanceOf(Outcome.StatResult.class);
        }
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
