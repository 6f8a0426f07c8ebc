package dev.quorate.ensemble.net.http;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.net.AcceptLimit;
import dev.quorate.ensemble.net.BindFailure;
import dev.quorate.ensemble.net.DescriptorBudget;
import dev.quorate.ensemble.net.EvictingConnectionLimit;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.net.tls.PortTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small HTTP server that passes GET, HEAD and POST requests to a {@link Handler}, one at a time per connection.
 *
 * <p>At the connection limit it closes the connection that has been idle longest, because a refused liveness probe gets
 * the member killed. It refuses new connections only while they arrive faster than old ones are closed.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int MAX_CONNECTIONS = 100;
    private static final int MAX_HEADER_BYTES = 8192;
    private static final int MAX_LINE_BYTES = 2048;
    private static final int MAX_BODY_BYTES = 64 << 10;
    /** Lets a few bodies of the usual limit pass beside the largest one. */
    private static final int SPARE_BODY_BYTES = 8 * MAX_BODY_BYTES;

    private static final int IDLE_MS = 60_000;
    private static final String BEARER = "Bearer ";
    private static final String TEXT = "text/plain; charset=utf-8";

    /** The fixed limits of the port. Warnings are rate-limited for each. */
    private enum Limit {
        CONNECTIONS("it was idle longest among more than " + MAX_CONNECTIONS + " connections"),
        DESCRIPTORS("the port has used its share of the limit on open files"),
        REQUEST_LINE("its request line exceeds " + MAX_LINE_BYTES + " bytes"),
        HEADERS("its headers exceed " + MAX_HEADER_BYTES + " bytes"),
        BODY("its request body exceeds " + MAX_BODY_BYTES + " bytes"),
        FIRST_REQUEST("it sent no complete request and was idle for " + IDLE_MS + " ms");

        private final String reason;

        Limit(String reason) {
            this.reason = reason;
        }
    }

    private final int maxLargeBodyBytes;
    /** The large bodies that are arriving, outside the heap. */
    private final BodyBudget arriving;
    /** The bodies that the handler has not answered, on the heap. */
    private final BodyBudget unanswered;

    private final RateLimitedLog warnings;
    private final Network network;
    private final Handler handler;
    private final PortTls tls;
    private final boolean requiresTls;
    private final Set<String> plainPaths;
    private final EvictingConnectionLimit connections = new EvictingConnectionLimit(MAX_CONNECTIONS);
    private final AcceptLimit descriptors = new AcceptLimit(from -> warn(Limit.DESCRIPTORS, from));
    private @Nullable Channel listening;

    /** Produces the responses. */
    public interface Handler {
        /**
         * Handles a GET or HEAD request.
         *
         * @param path the request path without the query
         * @param answer must be called exactly once, at any time and on any thread
         */
        void get(String path, Consumer<Answer> answer);

        /**
         * Handles a POST request, which is answered through either {@code answer} or {@code streamer}. See {@link #get}.
         *
         * @param from the address of the connection; no header affects it
         * @param bearer the token from the header {@code Authorization: Bearer TOKEN}, or empty if there is none
         */
        void post(String path, String from, String bearer, String body, Consumer<Answer> answer, Streamer streamer);

        /** Returns whether a request may exceed the usual body limit. It is called before the body is read. */
        default boolean acceptsLargeBody(String path, String bearer) {
            return false;
        }
    }

    /** Starts a response with status 200 and a body of unknown length. */
    public interface Streamer {
        /** This call and the writes block, so they must not run on a network thread. */
        OutputStream begin(String contentType) throws IOException;
    }

    /** An HTTP response. */
    public record Answer(int status, String contentType, String body) {
        /** Returns a response with one line of plain text. */
        public static Answer line(int status, String line) {
            return new Answer(status, TEXT, line + "\n");
        }
    }

    /** Creates a server for plain HTTP. */
    public HttpServer(Network network, Handler handler) {
        this(network, handler, PortTls.PLAIN, Set.of(), 0);
    }

    /**
     * @param plainPaths the paths that can be read over plain HTTP even if the port requires TLS
     * @param largeBodyBytes the limit where {@link Handler#acceptsLargeBody} holds, unless the usual one is higher
     */
    public HttpServer(Network network, Handler handler, PortTls tls, Set<String> plainPaths, int largeBodyBytes) {
        this(network, handler, tls, plainPaths, largeBodyBytes, LOG);
    }

    HttpServer(Network network, Handler handler, PortTls tls, Set<String> plainPaths, int largeBodyBytes, Logger log) {
        this.maxLargeBodyBytes = Math.max(MAX_BODY_BYTES, largeBodyBytes);
        this.arriving = new BodyBudget((long) maxLargeBodyBytes + SPARE_BODY_BYTES);
        this.unanswered = new BodyBudget((long) maxLargeBodyBytes + SPARE_BODY_BYTES);
        this.requiresTls = tls.mode() == PortMode.TLS;
        this.tls = requiresTls ? tls.withMode(PortMode.BOTH) : tls;
        this.plainPaths = plainPaths;
        this.warnings = new RateLimitedLog(log);
        this.network = network;
        this.handler = handler;
    }

    /** Keeps the port within its {@link DescriptorBudget}. Must be called before {@link #listen}. */
    public void limitDescriptors(int maxConnections) {
        connections.lowerTo(maxConnections);
        descriptors.setMax(maxConnections + DescriptorBudget.ACCEPT_BURST);
    }

    /**
     * Binds the port.
     *
     * @param address port 0 selects a free port
     * @return the bound address
     * @throws IOException if the address is in use or is not local
     */
    public InetSocketAddress listen(InetSocketAddress address) throws IOException {
        var bound = new ServerBootstrap()
                .group(network.clients())
                .channel(network.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel port) {
                        port.pipeline().addLast(new WarmUpGate(HttpServer.this::warmUp), descriptors);
                    }
                })
                .childHandler(new Initializer())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw BindFailure.of("HTTP", address, bound.cause());
        }
        listening = bound.channel();
        return (InetSocketAddress) bound.channel().localAddress();
    }

    @Override
    public void close() {
        if (listening != null) {
            listening.close().awaitUninterruptibly();
        }
    }

    private void warn(Limit limit, Object client) {
        warnings.warn(
                System.nanoTime() / 1_000_000,
                limit,
                "Refused admin client {}: {} (fixed limit)",
                client,
                limit.reason);
    }

    private void warnOfTls(Object client, String reason) {
        warnings.warn(System.nanoTime() / 1_000_000, tls, "Refused admin client {}: {} (TLS)", client, reason);
    }

    /** Collects the request body, and logs when it refuses one that is too large. */
    private final class BodyAggregator extends HttpObjectAggregator {
        BodyAggregator() {
            super(MAX_BODY_BYTES);
        }

        @Override
        protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage message) throws Exception {
            warn(Limit.BODY, context.channel().remoteAddress());
            super.handleOversizedMessage(context, message);
        }

        /** A request with {@code Expect: 100-continue} is refused here, before its body is sent. */
        @Override
        protected Object newContinueResponse(HttpMessage start, int maxBytes, ChannelPipeline pipeline) {
            Object response = super.newContinueResponse(start, maxBytes, pipeline);
            if (response != null && isContentLengthInvalid(start, maxBytes)) {
                warn(Limit.BODY, pipeline.channel().remoteAddress());
            }
            return response;
        }
    }

    /** Collects the requests that may have a large body, and passes all others on. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
    private final class LargeBodyAggregator extends HttpObjectAggregator {
        private BodyBudget.@Nullable Share share;
        private boolean discarding;

        LargeBodyAggregator() {
            super(maxLargeBodyBytes);
        }

        @Override
        protected boolean isStartMessage(HttpObject message) {
            return message instanceof HttpRequest request
                    && request.decoderResult().isSuccess()
                    && handler.acceptsLargeBody(path(request), bearer(request));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
            if (message instanceof HttpRequest request) {
                discarding = isStartMessage(request) && !admit(context, request);
            }
            if (discarding) {
                ReferenceCountUtil.release(message); // a closed connection would hide the refusal from its sender
            } else {
                super.channelRead(context, message);
            }
            if (message instanceof LastHttpContent) {
                releaseShare();
            }
        }

        private boolean admit(ChannelHandlerContext context, HttpRequest request) {
            long bytes = HttpUtil.isTransferEncodingChunked(request)
                    ? maxLargeBodyBytes
                    : HttpUtil.getContentLength(request, 0L);
            share = bytes > maxLargeBodyBytes ? null : arriving.reserve(bytes);
            if (share == null) {
                var response = response(bytes > maxLargeBodyBytes ? refuseSize(context) : refuseAsBusy(context), false);
                HttpUtil.setKeepAlive(response, !HttpUtil.is100ContinueExpected(request));
                context.writeAndFlush(response);
            }
            return share != null;
        }

        /** Only a chunked body gets this far. */
        @Override
        protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage message) {
            context.writeAndFlush(response(refuseSize(context), false));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) throws Exception {
            releaseShare();
            super.channelInactive(context);
        }

        private void releaseShare() {
            if (share != null) {
                share.release();
            }
        }
    }

    private Answer refuseSize(ChannelHandlerContext context) {
        return refuse(
                context,
                413,
                "The request body exceeds " + maxLargeBodyBytes + " bytes. That limit follows the member's heap and"
                        + " its jute.maxbuffer");
    }

    private Answer refuseAsBusy(ChannelHandlerContext context) {
        return refuse(context, 503, "Other large requests are in progress: try again");
    }

    /** @param reason must need no escapes in JSON */
    private Answer refuse(ChannelHandlerContext context, int status, String reason) {
        Object client = context.channel().remoteAddress();
        warnings.warn(System.nanoTime() / 1_000_000, status, "Refused admin client {}: {}", client, reason);
        return new Answer(status, "application/json", "{\"error\":\"" + reason + "\"}\n");
    }

    private static FullHttpResponse response(Answer answer, boolean head) {
        byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status()),
                head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        if (answer.status() == 405) {
            response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD, POST");
        }
        return response;
    }

    private static String path(HttpRequest request) {
        return request.uri().split("\\?", 2)[0];
    }

    private static String bearer(HttpRequest request) {
        var authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? authorization.substring(BEARER.length()).strip()
                : "";
    }

    private final class Initializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            var evicted = connections.add(channel);
            if (evicted != null) {
                warn(connections.max() < MAX_CONNECTIONS ? Limit.DESCRIPTORS : Limit.CONNECTIONS, evicted);
            }
            tls.accept(channel, reason -> warnOfTls(channel.remoteAddress(), reason));
            addHandlers(channel);
        }
    }

    /** Answers a request in memory. Its method is refused, so the {@link Handler} gets no request. */
    private void warmUp() {
        var channel = new EmbeddedChannel();
        addHandlers(channel);
        channel.writeInbound(Unpooled.copiedBuffer("PUT / HTTP/1.1\r\nHost: a\r\n\r\n", StandardCharsets.US_ASCII));
        channel.finishAndReleaseAll();
    }

    private void addHandlers(Channel channel) {
        var limits =
                new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES).setMaxHeaderSize(MAX_HEADER_BYTES);
        channel.pipeline()
                .addLast(
                        new ReadTimeoutHandler(IDLE_MS, TimeUnit.MILLISECONDS),
                        new HttpServerCodec(limits),
                        new HttpServerKeepAliveHandler(),
                        new LargeBodyAggregator(),
                        new BodyAggregator(),
                        new FlowControlHandler(),
                        new RequestHandler());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
    private final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
        private boolean receivedRequest;

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            receivedRequest = true;
            connections.markActive(context.channel());
            context.channel().config().setAutoRead(false); // until the response is written
            boolean head = request.method().equals(HttpMethod.HEAD);
            if (request.decoderResult().isFailure()) {
                if (request.decoderResult().cause() instanceof TooLongHttpLineException) {
                    warn(Limit.REQUEST_LINE, context.channel().remoteAddress());
                } else if (request.decoderResult().cause() instanceof TooLongHttpHeaderException) {
                    warn(Limit.HEADERS, context.channel().remoteAddress());
                }
                write(context, Answer.line(400, "Malformed or oversized HTTP request"), false)
                        .addListener(ChannelFutureListener.CLOSE);
                return;
            }
            var path = path(request);
            Consumer<Answer> answer = page -> context.executor().execute(() -> write(context, page, head));
            boolean reads = head || request.method().equals(HttpMethod.GET);
            if (requiresTls && !PortTls.isEncrypted(context.channel()) && !(reads && plainPaths.contains(path))) {
                answer.accept(Answer.line(
                        403,
                        tls.needsCertificate()
                                ? "This request needs HTTPS and a client certificate, because admin.forceHttps and admin.needClientAuth are set"
                                : "This request needs HTTPS, because admin.forceHttps is set"));
            } else if (reads) {
                handler.get(path, answer);
            } else if (request.method().equals(HttpMethod.POST)) {
                post(context, request, answer);
            } else {
                write(context, Answer.line(405, "Only GET, HEAD and POST are supported"), false);
            }
        }

        private void post(ChannelHandlerContext context, FullHttpRequest request, Consumer<Answer> answer) {
            var share = unanswered.reserve(request.content().readableBytes());
            if (share == null) {
                answer.accept(refuseAsBusy(context));
                return;
            }
            var channel = context.channel();
            Streamer streamer = type -> {
                share.release();
                return StreamedBody.begin(channel, type, () -> connections.markActive(channel));
            };
            Consumer<Answer> releasing = page -> {
                share.release();
                answer.accept(page);
            };
            var from = ((InetSocketAddress) channel.remoteAddress()).getAddress();
            var body = request.content().toString(StandardCharsets.UTF_8);
            handler.post(path(request), from.getHostAddress(), bearer(request), body, releasing, streamer);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // Closing an idle keep-alive connection is routine and refuses no request.
            if (cause instanceof ReadTimeoutException && !receivedRequest) {
                warn(Limit.FIRST_REQUEST, context.channel().remoteAddress());
            }
            LOG.debug("Closing an HTTP connection: {}", cause.getMessage());
            context.close();
        }

        private ChannelFuture write(ChannelHandlerContext context, Answer answer, boolean head) {
            return context.writeAndFlush(response(answer, head))
                    .addListener(written -> context.executor()
                            .execute(() -> context.channel().config().setAutoRead(true)));
        }
    }
}
