package dev.quorate.ensemble.member.port;

/** Whether a server that neither the config file nor the membership lists may replicate the data. */
public enum UnlistedServers {
    /** Peers prove the peer key, or {@code quorate.peerAuth=none} says that they need not. */
    ADMITTED,
    /** Only while no tenant or ACL protects anything. */
    ADMITTED_TO_OPEN_TREE,
    /** Clients must log in. */
    REFUSED
}
