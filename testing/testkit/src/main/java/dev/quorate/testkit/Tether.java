package dev.quorate.testkit;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.util.Arrays;

/**
 * Wraps the main class of a child process so that the child exits when its parent dies. {@code Tether MAIN ARGS...}
 * runs {@code MAIN}, and halts the JVM when standard input closes. The parent holds the other end of that pipe, so the
 * kernel closes it however the parent dies. This works on every platform.
 *
 * <p>It uses only the JDK, so that it also loads beside the jars of a released server.
 */
public final class Tether {
    /**
     * Set this property to true to end the tether when the child's shutdown begins, which must then end by itself.
     * Otherwise the JVM waits 300 ms for the tether's blocked read before it exits.
     */
    public static final String UNTIL_SHUTDOWN_PROPERTY = "tether.untilShutdown";

    /** The exit code of a process whose parent went away. */
    static final int PARENT_GONE = 99;

    private Tether() {}

    /**
     * Runs the main class named by the first argument with the other arguments.
     *
     * @throws Throwable what that main class throws
     */
    public static void main(String[] args) throws Throwable {
        if (Boolean.getBoolean(UNTIL_SHUTDOWN_PROPERTY)) {
            // Only the read of a channel can be interrupted.
            var tether = watch(Channels.newInputStream(new FileInputStream(FileDescriptor.in).getChannel()));
            Runtime.getRuntime().addShutdownHook(new Thread(tether::interrupt));
        } else {
            watch(System.in);
        }
        var main = Class.forName(args[0]).getMethod("main", String[].class);
        try {
            main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
        } catch (InvocationTargetException failed) {
            throw failed.getCause() == null ? failed : failed.getCause();
        }
    }

    private static Thread watch(InputStream input) {
        return Thread.ofPlatform().daemon().name("tether").start(() -> haltAtEnd(input));
    }

    private static void haltAtEnd(InputStream input) {
        try {
            while (input.read() >= 0) {
                // The parent never writes; only the end of the stream matters.
            }
        } catch (ClosedByInterruptException shuttingDown) {
            return;
        } catch (IOException broken) {
            // A broken pipe also means that the parent is gone.
        }
        Runtime.getRuntime().halt(PARENT_GONE);
    }
}
