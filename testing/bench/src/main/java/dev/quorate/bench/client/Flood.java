package dev.quorate.bench.client;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Measures a flood of requests, and another client that writes meanwhile with one write in flight.
 *
 * @param flood the flood's own requests
 * @param bystander the writes of the other client
 */
public record Flood(Measurement flood, Measurement bystander) {
    /** The other client has its own thread, so it never waits for the generator of the flood. */
    public static Flood run(Load load, Target target) throws IOException, InterruptedException {
        boolean lists = load.mix() == Load.Mix.LISTS;
        if (lists) {
            Znodes.createList(target.member(0));
        }
        var writes = new FutureTask<>(() -> Generator.run(Load.oneInFlight(Load.Mix.WRITES, load.dataBytes()), target));
        Thread thread = Thread.ofPlatform().name("bystander").start(writes);
        try {
            var result = new Flood(Generator.run(load, target), writes.get());
            if (lists) {
                Znodes.deleteChildren(target.member(0), Znodes.LIST, Znodes.LIST_CHILDREN);
            }
            return result;
        } catch (ExecutionException e) {
            throw new IOException("The client beside the flood failed: " + e.getCause(), e);
        } finally {
            thread.join();
        }
    }
}
