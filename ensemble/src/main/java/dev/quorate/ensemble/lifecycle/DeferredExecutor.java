package dev.quorate.ensemble.lifecycle;

import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An executor whose target is set after construction. Components that are created before the loop use it to post to
 * the loop. They must not post before {@link #bind} is called.
 */
public final class DeferredExecutor implements Executor {
    private volatile @Nullable Executor target;

    public void bind(Executor target) {
        this.target = target;
    }

    @Override
    public void execute(Runnable task) {
        Objects.requireNonNull(target).execute(task);
    }
}
