package dev.quorate.e2e.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.quorate.e2e.rig.net.Libc;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A library of another language, in one of the programs in {@code src/test/rig}.
 *
 * <p>A program's arguments are a connect string, the session timeout in seconds, and for TLS the folder of the
 * certificates. It starts a request for each line {@code ID OPERATION PATH BYTES} of its input. It prints the lines
 * {@code ok ID}, {@code error ID TEXT}, {@code disconnected} and {@code expired}.
 */
public final class ProgramClient implements Client {
    private final Process process;
    private final PrintWriter requests;
    private final Map<String, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();
    private int lastId;

    /** Starts the program. Another thread must then call {@link #readUntilExit}. */
    public ProgramClient(ProcessBuilder program, String hosts, int timeoutSeconds, @Nullable Certificates tls)
            throws IOException {
        program.command().addAll(List.of(hosts, Integer.toString(timeoutSeconds)));
        if (tls != null) {
            program.command().add(tls.folder().toString());
        }
        process = program.start();
        requests = new PrintWriter(process.outputWriter(UTF_8), true);
    }

    public void readUntilExit(Listener listener) {
        process.inputReader(UTF_8).lines().forEach(line -> onLine(line, listener));
    }

    private void onLine(String line, Listener listener) {
        String[] words = line.split(" ", 3);
        switch (words[0]) {
            case "ok" -> requireNonNull(pending.remove(words[1])).complete(true);
            case "error" -> requireNonNull(pending.remove(words[1])).completeExceptionally(new IOException(words[2]));
            case "disconnected" -> listener.disconnected();
            case "expired" -> listener.expired();
            default -> throw new IllegalStateException("Unexpected line: " + line);
        }
    }

    @Override
    public CompletableFuture<?> send(Operation operation, String path, int bytes) {
        String id = Integer.toString(++lastId);
        var result = new CompletableFuture<Boolean>();
        pending.put(id, result);
        requests.println(id + " " + operation + " " + path + " " + bytes);
        return result;
    }

    void setPaused(boolean paused) {
        Libc.setPaused(process.pid(), paused);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
