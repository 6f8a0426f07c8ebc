package dev.quorate.cli.connect;

import java.nio.charset.StandardCharsets;

/** The fixed limits of a member that a command can reach. A reply has only an error code, so the tool infers them. */
final class FixedLimits {
    static final String PATH = "A path can have at most 65,535 characters and 500 segments (fixed limit)";
    static final String ACL = "An ACL can have at most 250 entries, with auth expanded (fixed limit)";
    static final String IDENTITIES = "The identities of a connection can have at most 8 KiB (fixed limit)";

    static final int MAX_ACL_ENTRIES = 250;

    private static final int MAX_PATH_CHARS = 65_535;
    private static final int MAX_PATH_SEGMENTS = 500;
    private static final int SEQUENCE_DIGITS = 10;

    /** Leaves out the client's address and the hash of the password, which count too. */
    private static final int MAX_CREDENTIAL_BYTES = 8000;

    private FixedLimits() {}

    static boolean mayExceedPath(String path) {
        return path.length() + SEQUENCE_DIGITS > MAX_PATH_CHARS
                || path.chars().filter(c -> c == '/').count() > MAX_PATH_SEGMENTS;
    }

    static boolean mayExceedIdentities(Login.Password login) {
        return (login.user() + login.password()).getBytes(StandardCharsets.UTF_8).length > MAX_CREDENTIAL_BYTES;
    }
}
