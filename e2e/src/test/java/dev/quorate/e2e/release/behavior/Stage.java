package dev.quorate.e2e.release.behavior;

/** The processes of one build, on which a script runs. */
interface Stage extends AutoCloseable {
    /** Starts the processes. The stage must be closed even if this fails. */
    void start() throws Exception;

    Outcome run(String command) throws Exception;

    @Override
    void close();
}
