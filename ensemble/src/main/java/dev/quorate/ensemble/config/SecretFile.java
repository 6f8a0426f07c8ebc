package dev.quorate.ensemble.config;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.admin.Utf8;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One file of the {@link SecretFiles}, and the secret that is in force for it. If the file stays unusable, its secret is
 * revoked. The peer key is the exception, because a member without one would admit every peer.
 */
final class SecretFile {
    static final int MIN_KEY_BYTES = 16;

    /** Editors and deployment tools remove or empty a file for a moment. These readings span 5 s. */
    static final int READINGS_UNTIL_REVOKED = 3;

    private final Setting<Path> setting;
    private final Path path;
    private final boolean isAlternate;

    private String secret = "";
    private int revokingReadings;
    private @Nullable String problem;
    private boolean preventsStart;

    /** What a reading has found. */
    enum State {
        USABLE,
        /** Deleted or emptied, which is how an administrator revokes a secret. */
        REMOVED,
        DAMAGED,
        /** An I/O error, which says nothing about the file's content. */
        UNKNOWN
    }

    /**
     * @param secret empty if there is a problem, or no alternate. A key has one character for each byte
     */
    record Reading(String secret, @Nullable String problem, State state) {
        @Override
        public String toString() {
            return "(secret)";
        }
    }

    SecretFile(Setting<Path> setting, Path path, boolean isAlternate) {
        this.setting = setting;
        this.path = path;
        this.isAlternate = isAlternate;
    }

    boolean isFor(Setting<Path> other) {
        return setting.equals(other);
    }

    /** Returns an empty string if no secret is in force. */
    String secret() {
        return secret;
    }

    /** May block. It changes nothing. */
    Reading read() {
        try {
            return isFor(Settings.PEER_KEY_FILE) ? readKey() : readText();
        } catch (IOException unreadable) {
            boolean isMissing = unreadable instanceof NoSuchFileException;
            if (isMissing && isAlternate) {
                return new Reading("", null, State.USABLE);
            }
            // A file that root has replaced often belongs to root.
            boolean isDamaged =
                    unreadable instanceof AccessDeniedException || unreadable instanceof Utf8.UndecodableException;
            State present = isDamaged ? State.DAMAGED : State.UNKNOWN;
            return new Reading(
                    "",
                    "Cannot read " + setting + " " + path + ": " + TextFiles.describe(unreadable),
                    isMissing ? State.REMOVED : present);
        }
    }

    /** The key is the bytes of the file, which may be binary. Decoding it could change the key of a running ensemble. */
    private Reading readKey() throws IOException {
        String key = Files.readString(path, StandardCharsets.ISO_8859_1).strip();
        return key.length() < MIN_KEY_BYTES
                ? tooShort("The key in " + path + " is shorter than " + MIN_KEY_BYTES + " bytes")
                : new Reading(key, null, State.USABLE);
    }

    private Reading readText() throws IOException {
        String text = TextFiles.readValue(path);
        return text.isEmpty() ? tooShort(setting + " " + path + " is empty") : new Reading(text, null, State.USABLE);
    }

    /** A new secret would differ from that of the other members, and a new peer key would lock this member out. */
    private Reading tooShort(String defect) {
        return new Reading(
                "",
                defect + ". All members need the same secret: " + (isRevocable() ? "unless you have revoked it, " : "")
                        + "copy the file from another member",
                State.REMOVED);
    }

    void apply(Reading reading) {
        problem = reading.problem();
        preventsStart = reading.state() != State.REMOVED || isFor(Settings.PEER_KEY_FILE);
        if (problem == null) {
            secret = reading.secret();
            revokingReadings = 0;
        } else if (reading.state() != State.UNKNOWN && isRevocable() && ++revokingReadings >= READINGS_UNTIL_REVOKED) {
            secret = "";
        }
    }

    private boolean isRevocable() {
        return isAlternate || !isFor(Settings.PEER_KEY_FILE);
    }

    /** Returns null if the last reading was usable. */
    @Nullable
    UnusableFile unusable() {
        String effect = secret.isEmpty() ? "No secret of this file is accepted" : "Keeping the previous secret";
        return problem == null ? null : new UnusableFile(problem + ". " + effect, preventsStart);
    }
}
