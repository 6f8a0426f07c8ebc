package dev.quorate.ensemble;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ScriptFlags;
import dev.quorate.ensemble.container.ContainerConfig;
import dev.quorate.ensemble.container.MissingFileGuard;
import dev.quorate.ensemble.container.MissingLinesGuard;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.logging.TerminationLog;
import dev.quorate.ensemble.net.BindFailure;
import dev.quorate.ensemble.server.ExitCode;
import dev.quorate.ensemble.server.Server;
import dev.quorate.ensemble.server.Throwaway;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.startcache.StartCache;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.system.ProcessText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one member in the foreground. {@link ExitCode} lists the exit codes. */
public final class Main {
    /** The default argument of the image. */
    static final String CONTAINER = "--container";

    private static final String THROWAWAY = "--throwaway";
    private static final String DEV = "--dev";
    private static final String DROP_IN_TOOL = "/opt/quorate/bin/quorate";
    private static final String USAGE = """
            usage: quorate-server FILE, where FILE is a zoo.cfg (see docs/reference/configuration.md)
                   quorate-server --dev, for one member on 127.0.0.1:2181
                   quorate-server --throwaway, for one member on a free port that keeps no data""";

    /**
     * Counts from the signal, and a configured drain extends it. Acknowledged writes are already durable, so exiting
     * after this limit loses none of them.
     */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    private Main() {}

    /** @param args the path of a zoo.cfg, {@value #DEV}, {@value #THROWAWAY} or {@value #CONTAINER} */
    public static void main(String[] args) {
        ProcessText.findUndecoded(List.of(args), System.getenv()).ifPresent(why -> exit(ExitCode.USAGE, why));
        prepareProcess();
        if (args.length != 1
                || (args[0].startsWith("-")
                        && !Set.of(DEV, THROWAWAY, CONTAINER).contains(args[0]))) {
            exit(ExitCode.USAGE, USAGE);
            return;
        }
        if (!MemoryBudget.ofProcess().hasMinimumHeap()) {
            exit(
                    ExitCode.USAGE,
                    "The heap is too small: a member needs at least -Xmx" + MemoryBudget.MIN_HEAP_MIB + "m");
        }
        if (args[0].equals(THROWAWAY)) {
            runThrowaway();
            return;
        }
        runOrExit(() -> {
            var config = configure(args[0]);
            // Recovery can take long, so handle SIGTERM before it begins. The data on disk is always crash-safe.
            var running = new AtomicReference<@Nullable Server>();
            var closeLimit = CLOSE_LIMIT.plusMillis(config.drainIsSet() ? config.get(Settings.DRAIN_MS) : 0);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(running, closeLimit), "shutdown"));
            var server = start(config, running);
            onStarted();
            if (args[0].equals(DEV)) {
                log().info(
                                "Development mode: connect clients to {}. The data stays in {} until you delete it",
                                server.clientAddress(config),
                                config.get(Settings.DATA_DIR));
            }
        });
    }

    private static void onStarted() {
        StartCache.onStarted(Main.class.getName(), THROWAWAY);
    }

    /** A signal exits at once, because there is no data to save and no member to hand over to. */
    private static void runThrowaway() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> halt(ExitCode.CLEAN), "shutdown"));
        runOrExit(() -> Throwaway.run(Main::fatal, Main::onStarted));
        exit(ExitCode.CLEAN, "Exiting, because the process that started this throwaway member has exited");
    }

    private static Config configure(String argument) throws ConfigException, IOException {
        var bind = System.getProperty("quorate.bind");
        var container = argument.equals(CONTAINER) ? ContainerConfig.ofThisProcess() : null;
        Config config;
        if (container != null) {
            var requested = container.requestedImport();
            if (requested.isPresent()) {
                requested.get().run(List.of(DROP_IN_TOOL));
            }
            config = container.load(bind, System.getProperties());
        } else if (argument.equals(DEV)) {
            config = Config.forDevelopment(System.getenv(), System.getProperties());
        } else {
            config = Config.load(Path.of(argument), System.getenv(), bind, System.getProperties());
        }
        Logging.configure(config.get(Settings.LOG_LEVEL), config.get(Settings.LOG_FORMAT));
        Logging.queueOutputs();
        MissingLinesGuard.check(config);
        if (container != null) {
            container.guardData(config);
        } else if (!argument.equals(DEV)) {
            MissingFileGuard.startWithFile(config.get(Settings.DATA_DIR));
        }
        return config;
    }

    /** A start-up step whose failure terminates the process. */
    private interface Start {
        void run() throws ConfigException, IOException, Server.BindFailedException;
    }

    private static void runOrExit(Start start) {
        try {
            start.run();
        } catch (ConfigException bad) {
            exit(bad.isOnlyUnresolved() ? ExitCode.ADDRESS_UNAVAILABLE : ExitCode.USAGE, bad.getMessage());
        } catch (UnusableDataDirException refused) {
            exit(ExitCode.DATA_REFUSED, refused.getMessage());
        } catch (Server.BindFailedException failed) {
            boolean unavailable = failed.getCause() instanceof BindFailure.AddressUnavailableException;
            exit(unavailable ? ExitCode.ADDRESS_UNAVAILABLE : ExitCode.USAGE, failed.getMessage());
        } catch (IOException failed) {
            fatal(ExitCode.STORAGE_FAULT, "Disk failure while opening the data directory", failed);
        }
    }

    private static Server start(Config config, AtomicReference<@Nullable Server> running)
            throws IOException, Server.BindFailedException {
        var server = Server.start(config, Main::fatal);
        running.set(server);
        server.onRestartRequired(restart -> runOrExit(() -> {
            if (prepare(restart, config, running)) {
                start(config, running);
            }
        }));
        return server;
    }

    /**
     * Returns false if SIGTERM arrived first. A SIGTERM that arrives during this call waits for it, because the next
     * process could otherwise vote with the old data.
     */
    private static synchronized boolean prepare(
            Server.Restart restart, Config config, AtomicReference<@Nullable Server> running) throws IOException {
        if (running.getAndSet(null) == null) {
            return false;
        }
        restart.prepare(config);
        return true;
    }

    private static synchronized void close(AtomicReference<@Nullable Server> running) {
        var server = running.getAndSet(null);
        if (server != null) {
            server.close();
        }
    }

    /** Must run before the first DNS lookup and before the first thread starts. */
    private static void prepareProcess() {
        ScriptFlags.addTo(System.getProperties(), System.getenv());
        // Members change their IP addresses, so DNS results must not be cached.
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        // Netty samples buffers with a stack trace each, unless told otherwise. The tests keep that check.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        // Netty would load the flight recorder for its own events, and search the interfaces for a MAC address. The
        // latter only makes the ids of channels unique across machines.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:00");
        System.getProperties().putIfAbsent("io.netty.processId", "1");
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
                fatal(ExitCode.forUncaught(failure), "Uncaught exception in thread " + thread.getName(), failure));
    }

    /** @param running holds null while the data is being opened */
    private static void shutDown(AtomicReference<@Nullable Server> running, Duration limit) {
        try {
            var closing = Thread.ofPlatform().name("closing").daemon().start(() -> close(running));
            if (!closing.join(limit)) {
                log().warn(
                                "Shutdown did not finish within {} s, probably because the disk is stalled; exiting",
                                limit.toSeconds());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            halt(ExitCode.CLEAN); // the JVM would otherwise exit with 128 + signal
        }
    }

    /** Prints the reason without log formatting and exits. */
    private static void exit(ExitCode code, @Nullable String why) {
        System.err.println(why);
        if (code != ExitCode.CLEAN) {
            TerminationLog.write(TerminationLog.FILE, String.valueOf(why));
        }
        halt(code);
    }

    /** Exits at once, without a graceful shutdown, because the state in memory can no longer be trusted. */
    private static void fatal(ExitCode code, String what, Throwable cause) {
        try {
            log().error("{}; exiting with code {}", what, code.code(), cause);
            TerminationLog.write(TerminationLog.FILE, what + ": " + cause);
        } finally {
            halt(code);
        }
    }

    private static void halt(ExitCode code) {
        try {
            StartCache.stop();
            Logging.finish();
        } finally {
            Runtime.getRuntime().halt(code.code());
        }
    }

    /** Not a constant, because no logger may be created before {@link Logging#configure}. */
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }
}
