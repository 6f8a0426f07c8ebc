package dev.quorate.ensemble.server;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.io.ThrowawayDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs one member for an application's tests. Its only line on standard output is the address for clients. It keeps no
 * data, and does not outlive the process that started it.
 */
public final class Throwaway {
    /** Set by bin/quorate-server, because the parent can exit before this JVM has started. */
    public static final String PARENT_PROPERTY = "quorate.parentPid";

    private static final Duration SERVING_POLL = Duration.ofMillis(10);
    private static final Duration PARENT_POLL = Duration.ofMillis(200);

    private Throwaway() {}

    /** Returns when the parent process has exited. */
    public static void run(Server.Fatal fatal, Runnable onServing)
            throws ConfigException, IOException, Server.BindFailedException {
        long parentPid = Long.getLong(PARENT_PROPERTY, parentPid());
        var temporaryDir = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
        var config = Config.forThrowaway(temporaryDir, System.getenv(), System.getProperties());
        Logging.configure(config.get(Settings.LOG_LEVEL), config.get(Settings.LOG_FORMAT));
        Logging.queueOutputs();
        var server = Server.start(config, unusedFsyncListener -> new ThrowawayDisk(temporaryDir), fatal);
        await(SERVING_POLL, () -> isServing(server) || parentPid() != parentPid);
        System.out.println(server.clientAddress(config));
        onServing.run();
        // An orphan gets a new parent at once, whereas the old one seems alive until it is reaped.
        await(PARENT_POLL, () -> parentPid() != parentPid);
    }

    private static boolean isServing(Server server) {
        return CompletableFuture.supplyAsync(server::observe, server.loop()::post)
                .join()
                .isServing();
    }

    private static long parentPid() {
        return ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(0L);
    }

    private static void await(Duration interval, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(interval.toNanos());
        }
    }
}
