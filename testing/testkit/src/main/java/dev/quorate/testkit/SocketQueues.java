package dev.quorate.testkit;

import java.util.regex.Pattern;

/**
 * The bytes that the kernel holds for the connections of one local port, in both directions. cgroup v2 charges them to a
 * container and cgroup v1 does not, so tests add them up themselves.
 */
public record SocketQueues(long sendBytes, long receiveBytes) {
    /** The local port, the state, and the lengths of both queues. */
    private static final Pattern SOCKET =
            Pattern.compile("(?m)^ *\\d+: \\p{XDigit}+:(\\p{XDigit}+) \\S+ (\\S+) (\\p{XDigit}+):(\\p{XDigit}+) ");

    private static final String LISTENING = "0A";

    /** @param table the text of {@code /proc/net/tcp} and {@code /proc/net/tcp6} */
    public static SocketQueues of(String table, int port) {
        long sendBytes = 0;
        long receiveBytes = 0;
        for (var socket = SOCKET.matcher(table); socket.find(); ) {
            if (Integer.parseInt(socket.group(1), 16) == port
                    && !socket.group(2).equals(LISTENING)) {
                sendBytes += Long.parseLong(socket.group(3), 16);
                receiveBytes += Long.parseLong(socket.group(4), 16);
            }
        }
        return new SocketQueues(sendBytes, receiveBytes);
    }
}
