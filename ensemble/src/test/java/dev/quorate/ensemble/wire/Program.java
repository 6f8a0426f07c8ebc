package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.wire.RandomRequests.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * A random sequence of requests from several sessions, which {@link DifferentialTest} sends in order to both ZooKeeper
 * and Quorate.
 *
 * <p>A session connects, or resumes, at its first step without a connection. In a setWatches, the relative zxid is the
 * number of the step that saw that zxid.
 */
record Program(long seed, boolean hasQuotas, List<Step> steps) {
    static final int SESSIONS = 3;
    /** Not a request: the client drops its connection and keeps its session. */
    static final int DISCONNECT = -100;

    private static final int MIN_STEPS = 60;

    record Step(int session, int opcode, @Nullable Record body) {
        @Override
        public String toString() {
            String name = opcode == DISCONNECT ? "disconnect" : Request.op2String(opcode);
            return "session " + session + " " + name + " " + text(body).replace("\n", "");
        }

        private static String text(@Nullable Record body) {
            if (body instanceof MultiOperationRecord multi) {
                List<String> ops = new ArrayList<>();
                multi.forEach(op -> ops.add(op.getType() + ":" + op.toRequestRecord()));
                return ops.toString();
            }
            return Objects.toString(body, "");
        }
    }

    static Program random(long seed) {
        // The first values of Random are similar for consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        boolean restoresWatches = random.nextInt(3) == 0;
        boolean hasQuotas = random.nextInt(3) == 0;
        RandomRequests requests = new RandomRequests(random, restoresWatches);
        List<Step> steps = new ArrayList<>();
        int session = 0;
        while (steps.size() < MIN_STEPS) {
            if (random.nextInt(7) == 0) {
                session = random.nextInt(SESSIONS);
            }
            List<Sample> samples = hasQuotas && random.nextInt(12) == 0
                    ? requests.quotaCommand()
                    : List.of(
                            switch (random.nextInt(60)) {
                                case 0 -> new Sample(DISCONNECT, null);
                                case 1 -> new Sample(OpCode.closeSession, null);
                                case 2, 3, 4 -> requests.auth();
                                default -> restoresWatches ? requests.next(steps.size()) : requests.next();
                            });
            for (Sample sample : samples) {
                add(steps, new Step(session, sample.opcode(), sample.body()));
            }
        }
        for (int closing = 0; closing < SESSIONS; closing++) {
            add(steps, new Step(closing, OpCode.closeSession, null));
        }
        return new Program(seed, hasQuotas, steps);
    }

    /** Returns true if the step is sent without waiting for the reply to the previous one. */
    boolean isPipelined(int number) {
        Step previous = steps.get(number - 1);
        Step step = steps.get(number);
        return previous.session() == step.session()
                && !isSentAlone(previous)
                && !isSentAlone(step)
                && !isIgnoredInFlight(previous);
    }

    /** Pings and auth requests may overtake other requests. A setWatches needs the zxids of earlier replies. */
    private static boolean isSentAlone(Step step) {
        return switch (step.opcode()) {
            case DISCONNECT, OpCode.closeSession, OpCode.ping, OpCode.auth, OpCode.setWatches, OpCode.setWatches2 ->
                true;
            default -> false;
        };
    }

    /** ZooKeeper checks a write against the ACLs and the quota usage from before the writes that are in flight. */
    private boolean isIgnoredInFlight(Step step) {
        return switch (step.opcode()) {
            case OpCode.setACL -> true;
            case OpCode.create,
                    OpCode.create2,
                    OpCode.createContainer,
                    OpCode.createTTL,
                    OpCode.delete,
                    OpCode.setData,
                    OpCode.multi -> hasQuotas;
            default -> false;
        };
    }

    /** Before a step that may end the connection, a ping collects the events that are on their way. */
    private static void add(List<Step> steps, Step step) {
        if (step.opcode() == DISCONNECT || step.opcode() == OpCode.auth || step.opcode() == OpCode.closeSession) {
            steps.add(new Step(step.session(), OpCode.ping, null));
        }
        steps.add(step);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < steps.size(); i++) {
            text.append('#').append(i).append(' ').append(steps.get(i)).append('\n');
        }
        return text.toString();
    }
}
