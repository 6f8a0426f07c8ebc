package dev.quorate.cli.migrate.live;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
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

    /** Switches off whatever would restart a stopped server. It stops none. */
    void prepare() throws IOException, InterruptedException;

    /** Asks for the server to be stopped for good, and does not wait for it. */
    void stop(SourceServer server) throws IOException;

    /** Points the names of these stopped servers to Quorate, and waits until clients can have noticed. */
    void redirect(Collection<SourceServer> stopped) throws IOException, InterruptedException;

    /** Points all remaining names to Quorate. It does not wait, because writes pause. */
    void redirectAll() throws IOException;

    /** Undoes all of the above: gives the names back, and asks for the stopped servers to be started. */
    void restore() throws IOException, InterruptedException;

    /**
     * After the commit point: stops the remaining servers, completes the redirection, and keeps the servers from
     * starting again where that is possible. Their disks stay.
     *
     * @return what the administrator still has to do or to know
     */
    List<String> retire() throws IOException, InterruptedException;
}
