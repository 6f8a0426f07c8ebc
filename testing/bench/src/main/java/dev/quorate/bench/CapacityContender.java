package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.Pod;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import dev.quorate.testkit.Jvm;
import java.io.IOException;

/** Counts the znodes that a standalone member holds with the memory limit of a Pod. */
record CapacityContender(Side side, ProcessSettings settings) implements Contender {
    /** ZooKeeper has no limit, and fails when its heap is full. It counts as full at this share of live objects. */
    private static final int LIVE_HEAP_PERCENT = 70;

    private static final int STEP_ZNODES = 20 * Znodes.COUNT;
    private static final byte[] DATA = Znodes.data(Workload.SMALL);

    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        try (Members members = Members.start(side, 1, settings)) {
            MemberProcess member = members.processes().getFirst();
            int znodes = side.product() == Product.QUORATE ? fillUntilRefused(member) : fillHeap(member);
            FirstRead.awaitMs(member, Znodes.filled(0), System.nanoTime());
            return Sample.of(znodes);
        }
    }

    private static int fillUntilRefused(MemberProcess member) throws IOException {
        int znodes = 0;
        int added;
        do {
            added = Znodes.extend(member.clientSocket(), znodes, STEP_ZNODES, DATA);
            znodes += added;
        } while (added == STEP_ZNODES);
        return znodes;
    }

    /** Each step fills half of what seems to be left, so that few full collections are needed. */
    private int fillHeap(MemberProcess member) throws IOException, InterruptedException {
        long fullBytes = requireNonNull(settings.pod()).memoryBytes() * Pod.HEAP_PERCENT * LIVE_HEAP_PERCENT / 10_000;
        long emptyBytes = Jvm.liveHeapBytes(member.pid());
        int znodes = 0;
        long step = STEP_ZNODES;
        while (step > 0) {
            znodes += Znodes.extend(member.clientSocket(), znodes, Math.toIntExact(step), DATA);
            long liveBytes = Jvm.liveHeapBytes(member.pid());
            long left = (fullBytes - liveBytes) * znodes / (liveBytes - emptyBytes);
            step = (left > STEP_ZNODES ? left / 2 : left) / Znodes.COUNT * Znodes.COUNT;
        }
        return znodes;
    }
}
