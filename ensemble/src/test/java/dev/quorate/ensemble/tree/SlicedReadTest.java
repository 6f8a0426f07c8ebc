package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a multiRead in slices shows one state of the tree. */
class SlicedReadTest {
    private static final int OPS = 5_000;
    private final TestTree tree = new TestTree(3);

    @SeededTest(fixed = 3, from = 1)
    void replyEqualsThatOfAnOrdinaryReadAtItsEnd(Seeds seeds) {
        seeds.run(seed -> new SlicedReadTest().play(seed));
    }

    private void play(long seed) {
        var random = new Random(seed);
        var commands = new RandomCommands(seed, tree);
        for (int round = 0; round < 10; round++) {
            var request = new Request.MultiRead(randomReads(random), true);
            int slices = 1;
            for (; !prepare(request); slices++) {
                commands.run(random.nextInt(8));
            }
            commands.run(random.nextInt(2));

            assertThat(slices).isGreaterThan(3);
            assertEqualsOrdinaryRead(request);
        }
    }

    @Test
    void writerThatKeepsChangingEveryResultDoesNotStarveTheRead() {
        tree.create("/a");
        var request = repeated(new Request.GetData("/a", false));
        for (int slices = 0; !prepare(request); slices++) {
            assertThat(slices).isLessThan(100);
            tree.setData("/a", "version " + slices);
        }
        assertEqualsOrdinaryRead(request);
    }

    @Test
    void watchIsSetOnlyWithTheReply() {
        tree.create("/a");
        var request = repeated(new Request.GetData("/a", true));
        while (!prepare(request)) {
            tree.setData("/a", "before");
        }
        tree.read(request);
        assertThat(tree.events).isEmpty();

        tree.setData("/a", "after");
        assertThat(tree.events).hasSize(1);
    }

    @Test
    void equalRequestOfAnotherClientDoesNotGetThePreparedResults() {
        Caller owner = tree.digest("owner");
        tree.create(
                owner,
                "/a",
                "secret",
                CreateMode.PERSISTENT,
                List.of(new Acl(Acl.READ, owner.identities().getLast())));
        var read = new Request.GetData("/a", false);
        tree.tree.prepareRead(repeated(read), owner, TestTree.LIMITS);

        TestTree.assertFailed(
                ((Response.Multi) tree.read(repeated(read))).parts().getFirst().response(), ErrorCode.NO_AUTH);
    }

    @Test
    void oversizedReplyEndsThePreparation() {
        tree.create("/a", "x".repeat(100_000), CreateMode.PERSISTENT);
        var request = repeated(new Request.GetData("/a", false));

        assertThat(prepare(request)).isTrue();
        TestTree.assertFailed(tree.read(request), ErrorCode.MARSHALLING_ERROR);
    }

    private boolean prepare(Request.MultiRead request) {
        return tree.tree.prepareRead(request, tree.caller, TestTree.LIMITS);
    }

    private void assertEqualsOrdinaryRead(Request.MultiRead request) {
        var sliced = (Response.Multi) tree.read(request);
        for (int i = 0; i < OPS; i++) {
            Request.ReadOp op = request.ops().get(i);
            assertThat(comparable(sliced.parts().get(i).response()))
                    .as("%s", op)
                    .isEqualTo(comparable(tree.read(op)));
        }
        assertThat(sliced.bytes()).isEqualTo(new Response.Multi(sliced.parts()).bytes());
    }

    private static Object comparable(Response response) {
        return response instanceof Response.ChildrenWithStat list
                ? List.of(list.names().packed(), list.stat())
                : response;
    }

    private static Request.MultiRead repeated(Request.ReadOp op) {
        return new Request.MultiRead(Collections.nCopies(OPS, op), true);
    }

    private static List<Request.ReadOp> randomReads(Random random) {
        List<Request.ReadOp> reads = new ArrayList<>();
        while (reads.size() < OPS) {
            var segments = new StringBuilder();
            random.ints(random.nextInt(4), 'a', 'f')
                    .forEach(name -> segments.append('/').append((char) name));
            String path = segments.toString();
            reads.add(
                    switch (random.nextInt(3)) {
                        case 0 -> new Request.GetData(path, false);
                        case 1 -> new Request.Exists(path, false);
                        default -> new Request.GetChildren(path, false, true);
                    });
        }
        return reads;
    }
}
