package dev.quorate.e2e.rig;

/** The requests of the rig's clients. */
enum Operation {
    READ,
    WRITE,
    /** Creates a sequential znode. */
    CREATE
}
