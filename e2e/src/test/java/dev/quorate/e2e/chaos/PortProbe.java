package dev.quorate.e2e.chaos;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.locks.LockSupport;

/**
 * A program that checks which ports of a member it can reach from a Pod of {@link NetworkPolicyTest}. The arguments are
 * the member's address, a port that must become reachable, and the ports that must then be blocked.
 */
final class PortProbe {
    private static final int TIMEOUT_MS = 1_000;
    private static final long RETRY_NS = 200_000_000;

    private PortProbe() {}

    public static void main(String[] arguments) {
        // The network plugin admits a new Pod with a delay.
        while (!connects(arguments[0], arguments[1])) {
            LockSupport.parkNanos(RETRY_NS);
        }
        for (int i = 2; i < arguments.length; i++) {
            if (connects(arguments[0], arguments[i])) {
                throw new IllegalStateException("Port " + arguments[i] + " is reachable");
            }
        }
    }

    private static boolean connects(String host, String port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, Integer.parseInt(port)), TIMEOUT_MS);
            return true;
        } catch (IOException blocked) {
            return false;
        }
    }
}
