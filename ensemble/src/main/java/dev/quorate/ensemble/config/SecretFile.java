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
    private static final int READINGS_UNTIL_REVOKED = 3;

    private final Setting<Path> setting;
    private final Path path;
    private final boolean isAlternate;

    private String secret = "";
    private int revokingReadings;
    private @Nullable String problem;

    /**
     * @param secret empty if there is a problem, or no alternate. A key has one character for each byte
     * @param revokes whether the problem comes from a change of the file, unlike an I/O error
     */
    record Reading(String secret, @Nullable String problem, boolean revokes) {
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
                return new Reading("", null, false);
            }
            // A file that root has replaced often belongs to root.
            boolean revokes = isMissing
                    || unreadable instanceof AccessDeniedException
                    || unreadable instanceof Utf8.UndecodableException;
            return new Reading(
                    "", "Cannot read " + setting + " " + path + ": " + TextFiles.describe(unreadable), revokes);
        }
    }

    /** The key is the bytes of the file, which may be binary. Decoding it could change the key of a running ensemble. */
    private Reading readKey() throws IOException {
        String key = Files.readString(path, StandardCharsets.ISO_8859_1).strip();
        return key.length() < MIN_KEY_BYTES
                ? tooShort("The key in " + path + " is shorter than " + MIN_KEY_BYTES + " bytes")
                : new Reading(key, null, false);
    }

    private Reading readText() throws IOException {
        String text = TextFiles.readValue(path);
        return text.isEmpty() ? tooShort(setting + " " + path + " is empty") : new Reading(text, null, false);
    }

    /** A new secret would differ from that of the other members, and a new peer key would lock this member out. */
    private static Reading tooShort(String defect) {
        return new Reading("", defect + ". All members need the same secret: copy the file from another member", true);
    }

    void apply(Reading reading) {
        problem = reading.problem();
        if (problem == null) {
            secret = reading.secret();
            revokingReadings = 0;
        } else if (reading.revokes() && isRevocable() && ++revokingReadings >= READINGS_UNTIL_REVOKED) {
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
        return problem == null ? null : new UnusableFile(problem + ". " + effect, true);
    }
}
