package dev.quorate.e2e.rig;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.Watcher;

/** The lock of a client that knows one member. It is a violation if any member shows it free while its holder works. */
final class HeldLock implements Client.Listener {
    private final Run run;
    private final Event holder;
    private final Client client;
    private final String path;
    private final CompletableFuture<Boolean> disconnected = new CompletableFuture<>();
    private final CompletableFuture<Boolean> free = new CompletableFuture<>();

    /** Connects, and takes the lock. */
    HeldLock(Run run, Event holder, Library library, int position, int timeoutSeconds) throws Exception {
        this.run = run;
        this.holder = holder;
        this.path = run.createZnode(0) + "/lock";
        try (var visit = run.host(Site.NEAR).enter()) {
            client = run.closeAtEnd(library.connect(run, List.of(run.member(position)), timeoutSeconds, this));
        }
        send(Operation.LOCK, 0).get(Ensemble.LIMIT.toSeconds(), SECONDS);
    }

    /** Watches the lock on every member. */
    void mustOutlast(BooleanSupplier isWorking) throws Exception {
        Watcher rival = event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDeleted && free.complete(true)) {
                if (isWorking.getAsBoolean()) {
                    run.failCheck(
                            "A lock had two holders: at " + run.nowMs() + " ms, " + holder + " was still working");
                }
                run.log(holder + " has lost its lock");
            }
        };
        for (int each = 0; each < run.members().size(); each++) {
            if (run.member(each).isAlive()) {
                run.admin(each).sync(path);
                run.admin(each).exists(path, rival);
            }
        }
    }

    /** Starts the holder's request for the lock's znode. */
    CompletableFuture<?> send(Operation operation, int bytes) {
        return client.send(operation, path, bytes);
    }

    boolean isFree() {
        return free.isDone();
    }

    /** Whether the library has ever reported a disconnect or an expiry. */
    boolean wasDisconnected() {
        return disconnected.isDone();
    }

    @Override
    public void disconnected() {
        if (disconnected.complete(true)) {
            run.log(holder + " is disconnected");
        }
    }

    @Override
    public void expired() {
        disconnected();
    }
}
