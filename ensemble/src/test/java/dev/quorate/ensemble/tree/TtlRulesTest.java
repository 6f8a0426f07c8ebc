package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Creation and expiry of TTL znodes in the data tree. */
class TtlRulesTest {
    private final TestTree tree = new TestTree(2);

    private static Command.Create create(String path, long ttlMs) {
        return new Command.Create(path, Bytes.utf8("data"), Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL, ttlMs);
    }

    private List<String> expiredAt(long wallMs) {
        return tree.tree.reapable(Reapable.EXPIRED_TTL, wallMs, 10);
    }

    @Test
    void expiryFollowsAClockThatIsSetBack() {
        tree.apply(create("/t", 100));
        long createdMs = tree.timeMs;
        tree.timeMs = createdMs + 86_400_000;
        tree.apply(new Command.SetAcl("/t", Acl.OPEN, -1));

        assertThat(expiredAt(createdMs + 100)).isEmpty();
        assertThat(expiredAt(createdMs + 101)).containsExactly("/t");
    }

    @Test
    void znodeExpiresOnceItsDataIsOlderThanTheTtl() {
        tree.apply(create("/t", 100));
        long createdMs = tree.timeMs;
        tree.apply(new Command.SetAcl("/t", Acl.OPEN, -1));
        assertThat(tree.stat("/t").ephemeralOwner()).isZero();
        assertThat(expiredAt(createdMs + 100)).isEmpty();
        assertThat(expiredAt(createdMs + 101)).containsExactly("/t");

        tree.timeMs = createdMs + 99;
        assertFailed(tree.apply(new Command.DeleteContainer("/t")), ErrorCode.BAD_VERSION);
        assertThat(tree.apply(new Command.DeleteContainer("/t"))).isEqualTo(new Outcome.Deleted());
        assertThat(expiredAt(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void writeThatOvertakesTheExpiryKeepsTheZnode() {
        tree.apply(create("/t", 100));
        tree.timeMs += 200;
        tree.setData("/t", "new");
        assertFailed(tree.apply(new Command.DeleteContainer("/t")), ErrorCode.BAD_VERSION);
        assertThat(expiredAt(tree.timeMs)).isEmpty();
        assertThat(expiredAt(tree.timeMs + 100)).containsExactly("/t");
    }

    @Test
    void znodeWithChildrenDoesNotExpire() {
        tree.apply(create("/t", 100));
        tree.create("/t/child");
        tree.timeMs += 200;
        assertThat(expiredAt(tree.timeMs)).isEmpty();
        assertFailed(tree.apply(new Command.DeleteContainer("/t")), ErrorCode.NOT_EMPTY);
        tree.delete("/t/child");
        assertThat(expiredAt(tree.timeMs)).containsExactly("/t");
    }

    @Test
    void ttlMustBeInRangeAndMatchTheMode() {
        assertFailed(tree.apply(create("/t", Command.Create.INVALID_TTL)), ErrorCode.BAD_ARGUMENTS);
        assertFailed(tree.apply(create("/t", Command.Create.MAX_TTL_MS + 1)), ErrorCode.BAD_ARGUMENTS);
        assertFailed(
                tree.apply(new Command.Create("/t", null, Acl.OPEN, CreateMode.PERSISTENT, 5)),
                ErrorCode.BAD_ARGUMENTS);
        assertFailed(tree.apply(create("/t", Command.Create.NO_TTL)), ErrorCode.UNIMPLEMENTED);
        assertFailed(new TestTree(1).apply(create("/t", 5)), ErrorCode.UNIMPLEMENTED);
        assertThat(tree.apply(create("/t", Command.Create.MAX_TTL_MS))).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void failedMultiRestoresTheDeadlines() {
        tree.apply(create("/set", 100));
        tree.apply(create("/deleted", 100));
        tree.timeMs += 200;
        assertThat(tree.apply(new Command.Multi(List.of(
                        new Command.SetData("/set", null, -1),
                        new Command.Delete("/deleted", -1),
                        create("/new", 1),
                        new Command.Check("/missing", -1)))))
                .isInstanceOf(Outcome.MultiFailed.class);
        assertThat(expiredAt(tree.timeMs + 50)).containsExactly("/set", "/deleted");
    }

    @Test
    void snapshotAndDigestIncludeTheTtl() throws Exception {
        tree.apply(create("/t", 100));
        TestTree other = new TestTree(2);
        other.apply(create("/t", 101));
        assertThat(tree.tree.digest()).isNotEqualTo(other.tree.digest());

        tree.reloadFromSnapshot();
        assertThat(expiredAt(tree.timeMs + 100)).isEmpty();
        assertThat(expiredAt(tree.timeMs + 101)).containsExactly("/t");
    }
}
