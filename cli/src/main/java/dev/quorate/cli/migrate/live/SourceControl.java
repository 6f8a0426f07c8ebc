package dev.quorate.cli.migrate.live;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stops and starts ZooKeeper's servers during a live migration, and points the DNS names that clients use to Quorate.
 * Any method may be called again, also by a later process after a crash.
 */
public interface SourceControl {
    /** What is known about a server's process. Only {@link #STOPPED} is a proof. */
    enum State {
        RUNNING,
        STOPPED,
        UNKNOWN
    }

    /** Returns where the server itself listens, even after its name has moved; null if it has no address now. */
    @Nullable
    InetAddress address(SourceServer server) throws IOException;

    /** Returns quickly, because the cut-over polls it while writes pause. */
    State state(SourceServer server) throws IOException;

    /**
     * The result of {@link #retire}.
     *
     * @param advice what the administrator still has to do or to know
     * @param failures what was attempted and has failed
     */
    record Retirement(List<String> advice, List<String> failures) {}

    /** Returns what the migration changes besides the two ensembles' data, in sentences for the plan. */
    default List<String> describe() {
        return List.of();
    }

    /** Fails if a cut-over could not be completed. It changes nothing. */
    default void requireUsable() {}

    /** Switches off whatever would restart a stopped server. It stops none. */
    void prepare() throws IOException, InterruptedException;

    /** Asks for the server to be stopped for good, and does not wait for it. */
    void stop(SourceServer server) throws IOException;

    /** Returns whether a server may lose its data when it stops. The leader then runs until the commit. */
    default boolean mayLoseData() {
        return false;
    }

    /** Polled until the commit. It continues what {@link #stop} has left running, and fails if that has failed. */
    default void check() throws IOException, InterruptedException {}

    /**
     * Points the address of a stopped server to Quorate. It is polled until it returns null.
     *
     * @return what it waits for
     */
    @Nullable
    String redirect(SourceServer stopped) throws IOException, InterruptedException;

    /** Returns how long clients may take to notice what {@link #redirect} has done. */
    default Duration nameWait() {
        return Duration.ZERO;
    }

    /** Points all remaining names to Quorate. It does not wait, because writes pause. */
    void redirectAll() throws IOException;

    /** Undoes all of the above: gives the addresses back, and asks for the stopped servers to be started. */
    void restore() throws IOException, InterruptedException;

    /** Waits a limited time for what {@link #restore} has asked for. Returns what is still wrong, in sentences. */
    default List<String> awaitRestored() throws IOException, InterruptedException {
        return List.of();
    }

    /**
     * After the commit point: stops the remaining servers, completes the redirection, and keeps the servers from
     * starting again where that is possible. Their disks stay.
     */
    Retirement retire() throws IOException, InterruptedException;
}
