package dev.quorate.ensemble.member.port;

/**
 * What the connections that one password file has admitted have in common. Their identities do not show it. Once it is
 * revoked it stays so, and a file that returns gets a new one. Thread-safe.
 */
public final class FileLogin {
    private final String revocation;
    private volatile boolean isRevoked;

    /** @param revocation says in the log what has happened once this login is revoked */
    public FileLogin(String revocation) {
        this.revocation = revocation;
    }

    public void revoke() {
        isRevoked = true;
    }

    public boolean isRevoked() {
        return isRevoked;
    }

    public String revocation() {
        return revocation;
    }
}
