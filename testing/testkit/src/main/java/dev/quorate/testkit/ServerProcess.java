package dev.quorate.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A server of any product as a child process, which can be stopped and restarted. A subclass says what to run. */
public abstract class ServerProcess implements AutoCloseable {
    /** For a server that may be paused or down. */
    protected static final int PROBE_TIMEOUT_MS = 1000;

    private static final int POLL_MS = 20;

    private final String name;
    private final InetSocketAddress client;
    private final Path log;
    private @Nullable ChildProcess process;

    /** @param name starts the messages about this server */
    protected ServerProcess(String name, int clientPort, Path log) {
        this.name = name;
        this.client = new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort);
        this.log = log;
    }

    /** Returns the command for the next start. */
    protected abstract ProcessBuilder command() throws IOException;

    /** Starts the process; it is not serving yet when this returns. */
    public final synchronized void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(name + " is already running");
        }
        process = new ChildProcess(command(), log);
    }

    /** Returns the latest run, which may have exited. */
    public final synchronized ChildProcess process() {
        if (process == null) {
            throw new IllegalStateException(name + " was not started");
        }
        return process;
    }

    /** The output of all its runs. */
    public final Path log() {
        return log;
    }

    public final InetSocketAddress clientSocket() {
        return client;
    }

    /** Where clients connect: host:port. */
    public final String clientAddress() {
        return "127.0.0.1:" + client.getPort();
    }

    public final long pid() {
        return process().handle().pid();
    }

    /** True from {@link #start()} until the process exits. A paused process is alive. */
    public final synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Throws, with the exit code and the last log lines, if the process has exited. */
    public final void checkAlive() {
        process().checkAlive(name);
    }

    /** Returns {@code leader}, {@code follower}, {@code observer} or {@code standalone}, or empty if it does not serve. */
    public Optional<String> role() {
        return RawClient.mode(client, PROBE_TIMEOUT_MS);
    }

    /** Waits until all serve clients. */
    public static void awaitServing(List<? extends ServerProcess> servers, Duration limit) throws InterruptedException {
        await(servers, limit, server -> server.role().isPresent());
    }

    /** @throws IllegalStateException with a server's last log lines, if it exits or is not ready within the limit */
    protected static void await(List<? extends ServerProcess> servers, Duration limit, Predicate<ServerProcess> ready)
            throws InterruptedException {
        long endNs = System.nanoTime() + limit.toNanos();
        for (ServerProcess server : servers) {
            while (!ready.test(server)) {
                if (!server.isAlive() || System.nanoTime() - endNs > 0) {
                    // A server that has exited is the likely reason why this one does not serve.
                    servers.forEach(ServerProcess::checkAlive);
                    throw server.failure("does not serve after " + limit.toSeconds() + " s");
                }
                Thread.sleep(POLL_MS); // Another process cannot notify this one.
            }
        }
    }

    /** Sends SIGKILL, and waits for the exit. */
    public final void kill() {
        process().kill();
    }

    /** Sends SIGTERM, and returns the exit code. Kills the process and throws if it does not exit within the limit. */
    public final int stop(Duration limit) {
        var stopping = process();
        stopping.terminate();
        if (!stopping.awaitExit(limit)) {
            throw failure("did not exit within " + limit.toSeconds() + " s of SIGTERM");
        }
        return stopping.exitCode();
    }

    private IllegalStateException failure(String what) {
        return new IllegalStateException(name + " " + what + ":\n" + process().logTail());
    }

    /** Kills the process if it is running. */
    @Override
    public void close() {
        if (isAlive()) {
            kill();
        }
    }
}
