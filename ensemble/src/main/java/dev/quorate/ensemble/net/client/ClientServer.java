package dev.quorate.ensemble.net.client;

import dev.quorate.admin.Limit;
import dev.quorate.ensemble.member.client.admission.AdmissionControl;
import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.member.refusal.LimitReport;
import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.net.AcceptLimit;
import dev.quorate.ensemble.net.ListeningPort;
import dev.quorate.ensemble.net.Network;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.net.tls.PortTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts client connections. It enforces the connection limits before reading any byte, and bad input from a client
 * affects only that client's connection.
 */
public final class ClientServer implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final WriteBufferWaterMark WATER_MARKS = new WriteBufferWaterMark(32 << 10, 64 << 10);

    private final ClientLimits limits;
    private final Executor loop;
    private final ClientListener clients;
    private final FourLetterWordHandler words;
    private final ClientPortCounters traffic;
    private final AdmissionControl admission;
    private final SocketMemoryGuard socketMemory;
    private final ClientPortLog log;
    private final WordAnswers wordAnswers;
    private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
    private final Map<EventLoop, OutputTurns> outputTurns = new ConcurrentHashMap<>();

    /** Its thread ends when it is idle, so it needs no shutdown. */
    private final Executor encoderThread = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("reply-encoder").factory());

    private volatile int connectionsPerAddress;
    private final AcceptLimit descriptors = new AcceptLimit(this::onOutOfDescriptors);
    private final ListeningPort port;
    private final ListeningPort securePort;

    /** Answers four-letter words. */
    public interface FourLetterWordHandler {
        /** @param reply receives the complete answer, on any thread; the connection is then closed */
        void answer(String word, Consumer<String> reply);
    }

    /**
     * @param tls what the client port accepts; the secure port uses its certificates
     * @param loop runs tasks on the member's loop, in order
     * @param clients receives client events on the loop
     * @param requestLatencyNs receives the latency of each request
     */
    public ClientServer(
            Network network,
            ClientLimits limits,
            PortTls tls,
            Executor loop,
            ClientListener clients,
            FourLetterWordHandler words,
            Histogram requestLatencyNs,
            ClientMetrics metrics) {
        this(
                network,
                limits,
                tls,
                loop,
                clients,
                words,
                requestLatencyNs,
                metrics,
                CgroupMemory.ofProcess(),
                LoggerFactory.getLogger(ClientServer.class));
    }

    ClientServer(
            Network network,
            ClientLimits limits,
            PortTls tls,
            Executor loop,
            ClientListener clients,
            FourLetterWordHandler words,
            Histogram requestLatencyNs,
            ClientMetrics metrics,
            @Nullable CgroupMemory cgroup,
            Logger log) {
        this.socketMemory = new SocketMemoryGuard(cgroup);
        this.traffic = new ClientPortCounters(requestLatencyNs, metrics);
        this.wordAnswers = new WordAnswers(
                limits.connections().maxTotalUnreadBytes(), limits.connections().slowTimeoutMs());
        this.log = new ClientPortLog(log);
        this.limits = limits;
        this.connectionsPerAddress = limits.connections().perAddress();
        this.loop = loop;
        this.clients = clients;
        this.words = words;
        this.admission = new AdmissionControl(
                limits,
                clients::freeWatchBytes,
                clients::freeTreeBytes,
                (delayMs, task) -> schedule(network, delayMs, task));
        this.port = newPort(network, "clients", tls);
        this.securePort = newPort(network, "TLS clients", tls.withMode(PortMode.TLS));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the check is never cancelled
    private void schedule(Network network, int delayMs, Runnable task) {
        if (!network.clients().isShuttingDown()) {
            network.clients().schedule(socketMemory.watchUntil(task), delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private ListeningPort newPort(Network network, String audience, PortTls tls) {
        return new ListeningPort(
                audience,
                network.limitUnsentBytes(new ServerBootstrap(), limits.sockets().sendBytes())
                        .group(network.clients())
                        .channel(network.serverChannel())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .handler(descriptors)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.RECVBUF_ALLOCATOR, new GrowingReads())
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARKS)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(new Acceptor(tls)),
                loop);
    }

    /**
     * Binds the client port.
     *
     * @param address port 0 selects a free port
     * @return the bound address
     * @throws IOException if the address is in use or is not local
     */
    public InetSocketAddress listen(InetSocketAddress address) throws IOException {
        return port.listen(address);
    }

    /** Like {@link #listen}, for the port that accepts only TLS. The limits apply to both ports together. */
    public InetSocketAddress listenSecurely(InetSocketAddress address) throws IOException {
        return securePort.listen(address);
    }

    /** Returns the current number of the client port, or that of the secure port if there is no other. */
    public int port() {
        return port.number() == 0 ? securePort() : port.number();
    }

    /** Returns the number of the secure port, or 0 if there is none. */
    public int securePort() {
        return securePort.number();
    }

    /** Moves to another port of the same address. Open connections stay open. Runs on the loop. */
    public void moveTo(int number) {
        port.moveTo(number);
    }

    /** Opens the published port beside that of the config file, if it differs and is free. Runs on the loop. */
    public void alsoListenOn(int published) {
        port.alsoListenOn(published);
    }

    /**
     * Changes the limit for new connections. Open connections stay open.
     *
     * @param limit the maximum number of connections from one address; 0 for no limit
     */
    public void setConnectionsPerAddress(int limit) {
        connectionsPerAddress = limit;
    }

    /** Limits the connections to the file descriptors that clients may use, whatever the settings allow. */
    public void limitDescriptors(int connections) {
        descriptors.setMax(connections);
    }

    private void onOutOfDescriptors(InetSocketAddress from) {
        traffic.metrics().rejected.increment();
        log.warn(
                Cause.DESCRIPTORS,
                Acceptor.withoutZone(from.getAddress()),
                0,
                "the process has file descriptors for only " + descriptors.max() + " connections");
    }

    /** Adds the refusals of the client port, and the use of its limits on connections. */
    public void reportLimits(LimitReport report) {
        report.addRefusals(log.refusals().ofLimits());
        report.addUse(
                Limit.CONNECTIONS, traffic.connections(), limits.connections().total());
        report.addUse(Limit.OPEN_FILES, traffic.connections(), descriptors.max());
        int busiest =
                perAddress.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        report.addUse(Limit.CONNECTIONS_PER_ADDRESS, busiest, connectionsPerAddress);
    }

    public ClientPortCounters traffic() {
        return traffic;
    }

    /** Returns the number of unanswered requests. */
    public int outstanding() {
        return (int) admission.usage().requests();
    }

    @Override
    public void close() {
        port.close();
        securePort.close();
        socketMemory.close();
    }

    ClientLimits limits() {
        return limits;
    }

    Executor loop() {
        return loop;
    }

    ClientListener clients() {
        return clients;
    }

    FourLetterWordHandler words() {
        return words;
    }

    /** Netty runs a scheduled task only after it has read its sockets, unlike one that is merely queued. */
    @SuppressWarnings("FutureReturnValueIgnored") // a turn is never cancelled
    OutputTurns outputTurns(EventLoop thread) {
        return outputTurns.computeIfAbsent(
                thread, _ -> new OutputTurns(turn -> thread.schedule(turn, 0, TimeUnit.NANOSECONDS)));
    }

    /** Encodes the replies that {@linkplain Outgoing#hasManyParts have many parts}. */
    Executor encoderThread() {
        return encoderThread;
    }

    WordAnswers wordAnswers() {
        return wordAnswers;
    }

    AdmissionControl admission() {
        return admission;
    }

    ClientPortLog log() {
        return log;
    }

    /** Sets up an accepted connection, or closes it if a connection limit is reached. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private final class Acceptor extends ChannelInitializer<SocketChannel> {
        private final PortTls tls;

        Acceptor(PortTls tls) {
            this.tls = tls;
        }

        @Override
        protected void initChannel(SocketChannel channel) {
            var from = channel.remoteAddress().getAddress();
            if (!tryAdmit(from)) {
                traffic.metrics().rejected.increment();
                channel.close();
                return;
            }
            channel.closeFuture().addListener(closed -> release(from));
            tls.accept(channel, reason -> log.warn(Cause.TLS_HANDSHAKE, withoutZone(from), 0, reason));
            var handler = new ClientHandler(ClientServer.this, channel, withoutZone(from));
            channel.pipeline().addLast(handler.newDecoder(), handler);
            handler.onOpened();
            socketMemory.add(channel);
        }

        private boolean tryAdmit(InetAddress from) {
            var connections = limits.connections();
            if (traffic.connections.incrementAndGet() > connections.total() && connections.total() > 0) {
                traffic.connections.decrementAndGet();
                log.warn(
                        Cause.TOTAL_CONNECTIONS,
                        withoutZone(from),
                        0,
                        "the limit of " + connections.total() + " connections is reached");
                return false;
            }
            int limit = connectionsPerAddress;
            if (perAddress.merge(from, 1, Integer::sum) > limit && limit > 0) {
                release(from);
                log.warn(
                        Cause.CONNECTIONS_PER_ADDRESS,
                        withoutZone(from),
                        0,
                        "the limit of " + limit + " connections from one address is reached");
                return false;
            }
            return true;
        }

        private void release(InetAddress from) {
            traffic.connections.decrementAndGet();
            perAddress.computeIfPresent(from, (address, count) -> count == 1 ? null : count - 1);
        }

        private static String withoutZone(InetAddress address) {
            var text = address.getHostAddress();
            int zone = text.indexOf('%');
            return zone < 0 ? text : text.substring(0, zone);
        }
    }
}
