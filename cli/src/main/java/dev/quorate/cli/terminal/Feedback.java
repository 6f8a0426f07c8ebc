package dev.quorate.cli.terminal;

/** Tells the user, on a terminal or in the console, how long work is going. */
public interface Feedback {
    /** @param total the amount of work, or {@link Progress#UNKNOWN} */
    Progress progress(String task, long total, Progress.Unit unit);

    /** Shows a warning or a remark, which is not part of the result. */
    void note(String line);

    /** Returns whether the user wants a series of writes to stop, and to learn how far it has come. */
    default boolean isStopRequested() {
        return false;
    }
}
