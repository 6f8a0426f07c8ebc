package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the count of the znodes that an ACL protects. */
class RestrictiveAclTest {
    private final TestTree tree = new TestTree(3);

    @ParameterizedTest
    @CsvSource({"/closed, true", "/zookeeper2, true", "/app/zookeeper, true", "/zookeeper/quota/app, false"})
    void znodeCountsWhileItExistsOutsideTheSystemZnodes(String path, boolean counts) throws Exception {
        tree.create("/app");
        assertThat(tree.create(tree.caller, path, "", CreateMode.PERSISTENT, Acl.READ_ONLY))
                .isNotInstanceOf(Outcome.Failed.class);
        assertRestrictive(counts);
        tree.delete(path);
        assertRestrictive(false);
    }

    @Test
    void aclOfTheRootCountsUntilItGrantsEverythingToAnyone() throws Exception {
        setAcl(Acl.READ_ONLY);
        assertRestrictive(true);
        setAcl(List.of(new Acl(Acl.READ, new AuthIdentity("ip", "10.0.0.1")), Acl.OPEN.getFirst()));
        assertRestrictive(false);
    }

    @Test
    void failedMultiLeavesNoCount() throws Exception {
        tree.apply(new Command.Multi(List.of(
                new Command.Create("/closed", null, Acl.READ_ONLY, CreateMode.PERSISTENT),
                new Command.Check("/missing", -1))));
        assertRestrictive(false);
    }

    private void setAcl(List<Acl> acl) {
        tree.apply(TestTree.with(tree.caller, AuthIdentity.SUPER), new Command.SetAcl("/", acl, -1));
    }

    private void assertRestrictive(boolean expected) throws Exception {
        assertThat(tree.tree.hasRestrictiveAcl()).isEqualTo(expected);
        tree.reloadFromSnapshot();
        assertThat(tree.tree.hasRestrictiveAcl()).isEqualTo(expected);
    }
}
