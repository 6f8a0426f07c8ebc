package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects the {@link Effect}s of the current {@link Peer#step}. It also keeps the generation, a counter that rises
 * with each change of role, so that storage completions for an earlier role can be ignored.
 */
final class Effects {
    private List<Effect> pending = new ArrayList<>();
    private List<Effect> deferred = new ArrayList<>();
    private long generation;

    /** Returns the number of the current role. Storage effects carry it, and their completions return it. */
    long generation() {
        return generation;
    }

    /** Starts a new role, which makes the outstanding completions of earlier roles stale. */
    void nextGeneration() {
        generation++;
    }

    void emit(Effect effect) {
        pending.add(effect);
    }

    /** Emits an effect after all ordinary effects of this step. */
    void emitLast(Effect effect) {
        deferred.add(effect);
    }

    /** Removes and returns the effects of this step, in order. */
    List<Effect> take() {
        if (pending.isEmpty() && deferred.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = pending;
        taken.addAll(deferred);
        pending = new ArrayList<>();
        deferred = new ArrayList<>();
        return taken;
    }
}
