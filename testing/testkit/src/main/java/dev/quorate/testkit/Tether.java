package dev.quorate.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/**
 * Wraps the main class of a child process so that the child exits when its parent dies. {@code Tether MAIN ARGS...}
 * runs {@code MAIN}, and halts the JVM when standard input closes. The parent holds the other end of that pipe, so the
 * kernel closes it however the parent dies. This works on every platform.
 *
 * <p>It uses only the JDK, so that it also loads beside the jars of a released server.
 */
public final class Tether {
    /** The exit code of a process whose parent went away. */
    static final int PARENT_GONE = 99;

    private Tether() {}

    /**
     * Runs the main class named by the first argument with the other arguments.
     *
     * @throws Throwable what that main class throws
     */
    public static void main(String[] args) throws Throwable {
        Thread.ofPlatform().daemon().name("tether").start(Tether::haltAtEndOfInput);
        var main = Class.forName(args[0]).getMethod("main", String[].class);
        try {
            main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
        } catch (InvocationTargetException failed) {
            throw failed.getCause() == null ? failed : failed.getCause();
        }
    }

    private static void haltAtEndOfInput() {
        try {
            // The parent never writes; only the end of the stream matters.
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException broken) {
            // A broken pipe also means that the parent is gone.
        }
        Runtime.getRuntime().halt(PARENT_GONE);
    }
}
