package dev.quorate.testkit;

/** The loopback ports of one member. */
public record MemberPorts(int client, int admin, int peer, int election) {
    public static MemberPorts allocate() {
        return new MemberPorts(FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next());
    }

    /** Returns the line of zoo.cfg that lists this member as a voter. */
    public String serverLine(int id) {
        return serverLine(id, "127.0.0.1");
    }

    /** Like {@link #serverLine(int)}, for a member that the others reach at this host. */
    public String serverLine(int id, String peerHost) {
        return "server.%d=%s:%d:%d:participant;127.0.0.1:%d".formatted(id, peerHost, peer, election, client);
    }
}
