package dev.quorate.e2e.rig;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.Watcher;

/**
 * A client that knows one member holds a lock. It is a violation if any member shows the lock free before the client's
 * library has reported a disconnect.
 *
 * @param isBusy whether it reads five times a second, one request at a time, instead of only sending pings
 */
record LiveLockHolder(Library library, int position, int timeoutSeconds, boolean isBusy) implements Event {
    @Override
    public void prepare(Run run) throws Exception {
        String lock = run.createZnode(0) + "/lock";
        var told = new CompletableFuture<Long>();
        Client client = run.closeAtEnd(connect(run, () -> told.complete(run.nowMs())));
        client.send(Operation.LOCK, lock, 0).get(Ensemble.LIMIT.toSeconds(), SECONDS);

        var free = new CompletableFuture<Long>();
        Watcher rival = event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDeleted
                    && free.complete(run.nowMs())
                    && !told.isDone()) {
                run.failCheck("A lock had two holders: at " + run.nowMs() + " ms, " + this + " was still connected");
            }
        };
        for (int each = 0; each < run.members().size(); each++) {
            if (run.member(each).isAlive()) {
                run.admin(each).sync(lock);
                run.admin(each).exists(lock, rival);
            }
        }
        run.at(0, () -> {
            while (isBusy && !told.isDone()) {
                client.send(Operation.READ, lock, 0).handle((_, _) -> true).get();
                run.sleepUntil(run.nowMs() + 200);
            }
        });
        var unused = CompletableFuture.allOf(
                told.thenRun(() -> run.log(this + " is disconnected")),
                free.thenRun(() -> run.log(this + " has lost its lock")));
    }

    private Client connect(Run run, Runnable onDisconnect) throws Exception {
        var listener = new Client.Listener() {
            @Override
            public void disconnected() {
                onDisconnect.run();
            }

            @Override
            public void expired() {
                onDisconnect.run();
            }
        };
        try (var visit = run.host(Site.NEAR).enter()) {
            return library.connect(run, List.of(run.member(position)), timeoutSeconds, listener);
        }
    }
}
