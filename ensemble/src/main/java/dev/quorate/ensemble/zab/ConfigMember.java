package dev.quorate.ensemble.zab;

/**
 * One member of a {@link Configuration}.
 *
 * @param id positive or {@link MemberIds#SERVER_ZERO}, and never reused for another member
 * @param incarnation identifies the only disk whose votes count; 0 for an observer, which may use any disk
 * @param voter true if the member votes and its acknowledgments count; false for an observer
 * @param address the text after {@code server.N=} in ZooKeeper's syntax; opaque to the protocol
 */
public record ConfigMember(int id, long incarnation, boolean voter, String address) {
    /** Returns the same member with another disk incarnation. */
    public ConfigMember withIncarnation(long other) {
        return new ConfigMember(id, other, voter, address);
    }
}
