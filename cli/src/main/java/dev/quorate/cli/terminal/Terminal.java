package dev.quorate.cli.terminal;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives a command its standard streams and environment variables, and prints its output and questions. Every method but
 * the raw ones escapes control characters, so a command can print names and data as they are. Results go to standard
 * output, and all else to standard error.
 */
public final class Terminal implements Feedback {
    private static final int FILE_TYPE_MASK = 0xf000;
    private static final int CHARACTER_DEVICE = 0x2000;
    private static final int REGULAR_FILE = 0x8000;

    private final InputStream in;
    private final OutputStream out;
    private final PrintStream err;
    private final Devices devices;
    private final Map<String, String> environment;

    /** What a standard stream is connected to. */
    public enum Device {
        TERMINAL,
        FILE,
        PIPE
    }

    /** What each standard stream is connected to. */
    public record Devices(Device in, Device out, Device err) {}

    /** Standard output cannot be written, as after {@code | head} or on a full disk. */
    public static final class OutputException extends UncheckedIOException {
        OutputException(IOException cause) {
            super(cause);
        }
    }

    public Terminal(
            InputStream in, OutputStream out, OutputStream err, Devices devices, Map<String, String> environment) {
        this.in = in;
        this.out = new BufferedOutputStream(out, 64 << 10);
        this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
        this.devices = devices;
        this.environment = environment;
    }

    /** Returns the terminal of this process. */
    public static Terminal system() {
        return new Terminal(
                System.in,
                new FileOutputStream(FileDescriptor.out),
                System.err,
                new Devices(device(0), device(1), device(2)),
                System.getenv());
    }

    /** {@code System.console()} cannot tell the streams apart, so it is only the fallback. */
    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal
    private static Device device(int descriptor) {
        try {
            Path path = Path.of("/dev/fd/" + descriptor);
            return switch ((int) Files.getAttribute(path, "unix:mode") & FILE_TYPE_MASK) {
                case CHARACTER_DEVICE -> Files.isSameFile(path, Path.of("/dev/null")) ? Device.PIPE : Device.TERMINAL;
                case REGULAR_FILE -> Device.FILE;
                default -> Device.PIPE;
            };
        } catch (IOException | UnsupportedOperationException unknown) {
            var console = System.console();
            return console != null && console.isTerminal() ? Device.TERMINAL : Device.PIPE;
        }
    }

    public Devices devices() {
        return devices;
    }

    public Map<String, String> environment() {
        return environment;
    }

    public InputStream input() {
        return in;
    }

    /** Returns standard output without escaping. */
    public OutputStream rawOutput() {
        return out;
    }

    /** Prints one line of the result. */
    public void println(String line) {
        write(SafeText.line(line) + "\n");
    }

    public void print(Table table) {
        table.lines().forEachOrdered(line -> write(line + "\n"));
    }

    /** Prints a record, list or map as one line of JSON. */
    public void printJson(Object value) {
        write(Json.write(value) + "\n");
    }

    /** Prints what {@link #printJson} prints for a list, but holds only one element at a time. */
    public void printJsonArray(Stream<?> elements) {
        write("[");
        for (Iterator<?> each = elements.iterator(); each.hasNext(); ) {
            write(Json.write(each.next()) + (each.hasNext() ? "," : ""));
        }
        write("]\n");
    }

    @Override
    public void note(String line) {
        err.println(SafeText.line(line));
    }

    /** Starts the next frame of a repeating command. A terminal is cleared, and other output gets an empty line. */
    public void nextFrame() {
        write(devices.out() == Device.TERMINAL ? "\033[H\033[2J" : "\n");
    }

    /** Shows what was printed so far. A command must call this before it waits. */
    public void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new OutputException(e);
        }
    }

    @Override
    public Progress progress(String task, long total, Progress.Unit unit) {
        flush();
        return new TerminalProgress(task, total, unit, devices.err() == Device.TERMINAL, text -> {
            err.print(text);
            err.flush();
        });
    }

    /** Asks a question, and returns whether the user answered yes. */
    public boolean ask(String question) {
        flush();
        err.print(SafeText.line(question) + " [y/N] ");
        err.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            return answer != null && Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(String text) {
        writeRaw(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes to standard output without escaping. */
    public void writeRaw(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new OutputException(e);
        }
    }
}
