package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which trees a lone member may discard. */
class UnusedTreeTest {
    private final TestTree tree = new TestTree(3);

    @Test
    void sessionsAndFailedWritesAreNoUse() throws Exception {
        tree.delete("/missing");
        tree.apply(new Command.Multi(
                List.of(new Command.SetData("/", Bytes.utf8("x"), -1), new Command.Check("/missing", -1))));
        tree.reloadFromSnapshot();
        assertThat(tree.tree.isUnused()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/lock", "/zookeeper/quota/app"})
    void deletedZnodeIsUseButNoData(String path) throws Exception {
        tree.create(path);
        assertUsed();
        tree.delete(path);
        tree.reloadFromSnapshot();
        assertThat(tree.tree.isUnused()).isFalse();
        assertThat(tree.tree.holdsNoData()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/zookeeper/quota"})
    void dataOfASystemZnodeIsUse(String path) throws Exception {
        tree.setData(path, "");
        assertUsed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"})
    void aclOfASystemZnodeIsUse(String path) throws Exception {
        tree.apply(TestTree.with(tree.caller, AuthIdentity.SUPER), new Command.SetAcl(path, Acl.READ_ONLY, -1));
        assertUsed();
    }

    private void assertUsed() throws Exception {
        tree.reloadFromSnapshot();
        assertThat(tree.tree.isUnused()).isFalse();
        assertThat(tree.tree.holdsNoData()).isFalse();
    }
}
