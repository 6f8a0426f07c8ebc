package dev.quorate.e2e.rig;

/** The requests of the rig's clients. */
public enum Operation {
    READ,
    WRITE,
    /** Creates a sequential znode. */
    CREATE,
    /** Creates an ephemeral znode. Only Java, kazoo and Go have it. */
    LOCK
}
