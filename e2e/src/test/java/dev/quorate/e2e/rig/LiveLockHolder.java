package dev.quorate.e2e.rig;

/**
 * Works under a {@link HeldLock} until its library reports a disconnect.
 *
 * @param isBusy whether it reads five times a second, one request at a time, instead of only sending pings
 */
record LiveLockHolder(Library library, int position, int timeoutSeconds, boolean isBusy) implements Event {
    @Override
    public void prepare(Run run) throws Exception {
        var lock = new HeldLock(run, this, library, position, timeoutSeconds);
        lock.mustOutlast(() -> !lock.wasDisconnected());
        run.at(0, () -> {
            while (isBusy && !lock.wasDisconnected()) {
                lock.send(Operation.READ, 0).handle((_, _) -> true).get();
                run.sleepUntil(run.nowMs() + 200);
            }
        });
    }
}
