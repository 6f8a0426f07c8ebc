package dev.quorate.cli.backup.store;

import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;

/**
 * Repeats a request by the SDK's own route if it gets no response through {@code HTTPS_PROXY}. Releases before 0.6.0
 * ignore that variable, so working installations have internal storage that {@code NO_PROXY} does not list.
 */
final class ProxyFallback implements ExecutableHttpRequest {
    private final ExecutableHttpRequest tunneled;
    private final ExecutableHttpRequest standard;
    private final Runnable onFallback;
    private volatile boolean isAborted;

    /** @param onFallback runs if only the SDK's route has led to a response */
    ProxyFallback(ExecutableHttpRequest tunneled, ExecutableHttpRequest standard, Runnable onFallback) {
        this.tunneled = tunneled;
        this.standard = standard;
        this.onFallback = onFallback;
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
        try {
            return tunneled.call();
        } catch (IOException | UncheckedIOException proxyFailure) {
            if (isAborted) {
                throw proxyFailure;
            }
            try {
                HttpExecuteResponse response = standard.call();
                onFallback.run();
                return response;
            } catch (IOException | UncheckedIOException e) {
                // It has no cause, because an error shows only the innermost message.
                throw new SocketException(
                        "through HTTPS_PROXY: %s; without it: %s".formatted(describe(proxyFailure), describe(e)));
            }
        }
    }

    private static String describe(Exception failure) {
        return (failure instanceof UnknownHostException ? "unknown host " : "") + CliException.describe(failure);
    }

    @Override
    public void abort() {
        isAborted = true;
        tunneled.abort();
        standard.abort();
    }
}
