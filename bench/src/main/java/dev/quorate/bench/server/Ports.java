package dev.quorate.bench.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** The loopback ports of one member. */
record Ports(int client, int admin, int peer, int election) {
    /** Returns free ports for each member. It holds each port until all are chosen, so that they are distinct. */
    static List<Ports> free(int members) throws IOException {
        var held = new ArrayList<ServerSocket>();
        try {
            var ports = new ArrayList<Ports>();
            for (int i = 0; i < members; i++) {
                ports.add(new Ports(hold(held), hold(held), hold(held), hold(held)));
            }
            return ports;
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static int hold(List<ServerSocket> held) throws IOException {
        held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        return held.getLast().getLocalPort();
    }
}
