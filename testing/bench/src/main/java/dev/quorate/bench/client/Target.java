package dev.quorate.bench.client;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The members that a workload runs against, and its duration.
 *
 * @param members their client addresses
 * @param tls the context for connections of the {@link Generator}, or null for plain text
 * @param warmUp the time under load before the window
 * @param window the measured time
 */
public record Target(
        List<InetSocketAddress> members,
        Protocol protocol,
        @Nullable SSLContext tls,
        Usage.Meter meter,
        Duration warmUp,
        Duration window) {
    /** The client protocol of the members. */
    public enum Protocol {
        ZOOKEEPER,
        ETCD
    }

    /** Returns a copy with other durations. */
    public Target lasting(Duration otherWarmUp, Duration otherWindow) {
        return new Target(members, protocol, tls, meter, otherWarmUp, otherWindow);
    }

    /** Returns a copy whose clients connect to one member only. */
    public Target only(InetSocketAddress member) {
        return new Target(List.of(member), protocol, tls, meter, warmUp, window);
    }

    /** Returns the member for the client with this number, so that clients are spread evenly. */
    InetSocketAddress member(int client) {
        return members.get(client % members.size());
    }
}
