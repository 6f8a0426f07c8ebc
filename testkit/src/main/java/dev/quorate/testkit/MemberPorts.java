package dev.quorate.testkit;

/** The loopback ports of one member. */
public record MemberPorts(int client, int admin, int peer, int election) {
    public static MemberPorts allocate() {
        return new MemberPorts(FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next());
    }

    /** Returns the line of zoo.cfg that lists this member as a voter. */
    public String serverLine(int id) {
        return "server.%d=127.0.0.1:%d:%d:participant;127.0.0.1:%d".formatted(id, peer, election, client);
    }
}
