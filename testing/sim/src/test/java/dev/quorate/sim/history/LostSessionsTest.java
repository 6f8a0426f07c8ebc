package dev.quorate.sim.history;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/**
 * Generates valid histories in which all clients are cut off at once. Their last requests may or may not take effect,
 * and their sessions expire unobserved. The checker must accept each history.
 */
@Tag("integration")
class LostSessionsTest {
    private static final int CLIENTS = 4;
    private static final int REGISTERS = 8;
    private static final String LOCK = "/e/lock";

    private final List<Op> ops = new ArrayList<>();
    private final TreeModel tree = new TreeModel(Map.of(), Map.of());
    private final long[] sessions = new long[CLIENTS];
    private final boolean[] ephemeral = new boolean[CLIENTS];
    private final boolean[] holds = new boolean[CLIENTS];
    private final boolean[] taken = new boolean[CLIENTS];
    private Random random = new Random(0);
    private long zxid;
    private long order;
    private long nowNs;
    private int values;

    @SeededTest(fixed = 1_000)
    void historiesWithUnobservedExpirationsAreAccepted(Seeds seeds) {
        seeds.run(seed -> {
            var history = new LostSessionsTest().history(seed);
            assertThatCode(() -> HistoryChecker.check(history, List.of())).doesNotThrowAnyException();
        });
    }

    private List<Op> history(long seed) {
        random = new Random(seed);
        zxid = 1L << 32;
        for (int client = 0; client < CLIENTS; client++) {
            sessions[client] = ++zxid;
        }
        perform(0, new Call.Create("/r", "", false, false), true);
        perform(0, new Call.Create("/e", "", false, false), true);
        for (int outage = 0; outage < 3; outage++) {
            for (int i = 0; i < 100; i++) {
                int client = random.nextInt(CLIENTS);
                perform(client, next(client), true);
            }
            loseAll();
        }
        return ops;
    }

    /** Each client's last call may take effect. A new leader then expires the sessions one by one. */
    private void loseAll() {
        for (int client = 0; client < CLIENTS; client++) {
            perform(client, next(client), false);
        }
        zxid = (((zxid >>> 32) + 1) << 32) + 1;
        List<Integer> left = new ArrayList<>(List.of(0, 1, 2, 3));
        Collections.shuffle(left, random);
        List<Integer> back = new ArrayList<>();
        for (int client : left) {
            tree.apply(new Call.CloseSession(), sessions[client], ++zxid);
            sessions[client] = ++zxid;
            ephemeral[client] = false;
            holds[client] = false;
            taken[client] = false;
            back.add(client);
            for (int i = random.nextInt(6); i > 0; i--) {
                int other = back.get(random.nextInt(back.size()));
                perform(other, next(other), true);
            }
        }
    }

    private void perform(int client, Call call, boolean answered) {
        nowNs += 1_000_000;
        long invokedNs = nowNs;
        int error = 0;
        Result result = Result.NONE;
        if (call instanceof Call.Write write) {
            if (answered || random.nextBoolean()) {
                var outcome = tree.apply(write, sessions[client], ++zxid);
                error = outcome.error();
                result = outcome.result();
            }
        } else if (call instanceof Call.GetData get) {
            var node = tree.node(get.path());
            error = node == null ? Errors.NO_NODE : 0;
            result = node == null
                    ? Result.NONE
                    : new Result.Data(node.data(), Objects.requireNonNull(tree.stat(get.path())));
        }
        ops.add(new Op(
                sessions[client],
                order++,
                invokedNs,
                call,
                answered ? new Op.Done(nowNs + 500_000, zxid, error, result) : null));
        if (answered) {
            learn(client, call, error, result);
        }
    }

    private void learn(int client, Call call, int error, Result result) {
        if (call instanceof Call.Step step && step.path().equals("/e/" + client)) {
            ephemeral[client] = call instanceof Call.Create;
        } else if (call instanceof Call.Delete free && free.path().equals(LOCK)) {
            holds[client] = false;
        } else if (call instanceof Call.Create take && take.path().equals(LOCK)) {
            taken[client] = error != 0;
            holds[client] = error == 0;
        } else if (call instanceof Call.GetData look && look.path().equals(LOCK)) {
            holds[client] = result instanceof Result.Data data && data.stat().ephemeralOwner() == sessions[client];
            taken[client] = error == 0;
        }
    }

    private Call next(int client) {
        String path = "/r/" + random.nextInt(REGISTERS);
        return switch (random.nextInt(20)) {
            case 0, 1 -> new Call.Delete(path, -1);
            case 2, 3 -> new Call.Create(path, value(client), false, false);
            case 4, 5 ->
                ephemeral[client]
                        ? new Call.Delete("/e/" + client, -1)
                        : new Call.Create("/e/" + client, value(client), true, false);
            case 6, 7 -> new Call.GetData("/e/" + random.nextInt(CLIENTS), false);
            case 8, 9, 10, 11 -> new Call.GetData(path, false);
            case 12, 13, 14 -> lock(client);
            default -> new Call.SetData(path, value(client), -1);
        };
    }

    private Call lock(int client) {
        if (holds[client]) {
            return new Call.Delete(LOCK, -1);
        }
        return taken[client] ? new Call.GetData(LOCK, false) : new Call.Create(LOCK, value(client), true, false);
    }

    private String value(int client) {
        return client + "-" + ++values;
    }
}
