package dev.quorate.cli.backup.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Repeats an upload that was refused in response to {@code Expect: 100-continue} without that header, because the JDK
 * drops the body of such a response, which has the reason. Never sending the header would lose even the status on
 * storage that closes the connection instead of reading a refused body. The SDK's Apache client keeps that
 * body, but presents a proxy's refusal of a tunnel as the storage's response.
 */
final class EarlyRefusalRetry implements ExecutableHttpRequest {
    /** The request's signature does not cover this header. */
    private static final String EXPECT = "Expect";

    private final SdkHttpClient client;
    private final HttpExecuteRequest request;
    private volatile ExecutableHttpRequest current;

    EarlyRefusalRetry(SdkHttpClient client, HttpExecuteRequest request) {
        this.client = client;
        this.request = request;
        current = client.prepareRequest(request);
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
        HttpExecuteResponse first = current.call();
        if (first.httpResponse().isSuccessful()
                || first.responseBody().isPresent()
                || request.httpRequest().firstMatchingHeader(EXPECT).isEmpty()) {
            return first;
        }
        var repeated = HttpExecuteRequest.builder()
                .request(request.httpRequest().toBuilder().removeHeader(EXPECT).build());
        request.contentStreamProvider().ifPresent(repeated::contentStreamProvider);
        current = client.prepareRequest(repeated.build());
        try {
            return current.call();
        } catch (IOException | UncheckedIOException closed) {
            return first;
        }
    }

    @Override
    public void abort() {
        current.abort();
    }
}
