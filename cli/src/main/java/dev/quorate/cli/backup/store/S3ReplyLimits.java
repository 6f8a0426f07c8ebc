package dev.quorate.cli.backup.store;

import dev.quorate.admin.ReplyStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/** Fails a response of the storage that trickles or is huge. The SDK holds every response but a download in memory. */
record S3ReplyLimits(Duration timeout) implements ExecutionInterceptor {
    /** Holds a page of 1,000 objects with the longest keys. */
    private static final int MAX_DOCUMENT_BYTES = 8 << 20;

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        boolean download = context.request() instanceof GetObjectRequest
                && context.httpResponse().isSuccessful();
        return context.responseBody()
                .map(body -> new ReplyStream(body, timeout, download ? Long.MAX_VALUE : MAX_DOCUMENT_BYTES));
    }
}
