package dev.quorate.images;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The loopback ports of one member of a training run. */
record TrainingPorts(int client, int admin, int peer, int election) {
    /** Above Linux's ephemeral range, so that no outgoing connection takes the port of a member that is down. */
    private static final int FIRST = 61_000;

    private static final int END = 65_536;
    private static final int ATTEMPTS = 1_000;

    /** The ports are random, because several builds may run on one machine. */
    static List<TrainingPorts> allocate(int members) {
        var free = new Random()
                .ints(ATTEMPTS, FIRST, END)
                .distinct()
                .filter(TrainingPorts::isFree)
                .iterator();
        return Stream.generate(() -> new TrainingPorts(free.next(), free.next(), free.next(), free.next()))
                .limit(members)
                .toList();
    }

    private static boolean isFree(int port) {
        try (var probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    String serverLine(int id) {
        return "server.%d=127.0.0.1:%d:%d:participant;127.0.0.1:%d".formatted(id, peer, election, client);
    }
}
