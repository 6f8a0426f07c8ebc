package dev.quorate.ensemble.storage.io;

/**
 * The executor for all disk work: runs tasks one at a time, in submission order. Tasks are short, such as writing one
 * batch or reading one chunk. Any thread may submit tasks.
 */
public interface LogExecutor extends AutoCloseable {
    void execute(Runnable task);

    /**
     * Runs a task for which no other task must wait. Such tasks run in submission order too, on a second thread if
     * there is one. Only a task of {@link #execute} may call this.
     */
    default void executeAside(Runnable task) {
        execute(task);
    }

    /** Waits for all submitted tasks, including those that they submit. Tasks submitted later are dropped. */
    @Override
    void close();
}
