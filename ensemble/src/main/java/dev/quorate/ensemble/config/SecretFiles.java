package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The secrets that a member reads from files, and reads again while it runs: the peer key, the admin token and the
 * superuser's password.
 *
 * <p>The key and the token may each have an <em>alternate</em>, in a file of the same name plus {@code .alt}. A member
 * accepts the alternate but never presents it, so a secret can be replaced one member at a time.
 */
public final class SecretFiles {
    private static final String ALTERNATE_SUFFIX = ".alt";
    private static final int MIN_KEY_BYTES = 16;

    /** The marks of UTF-8 and UTF-16, read as ISO 8859-1. */
    private static final List<String> BYTE_ORDER_MARKS = List.of("ï»¿", "ÿþ", "þÿ");

    /** Each list has the secret and then its alternate. A key has one character for each byte. */
    private record Contents(List<String> peerKeys, List<String> adminTokens, String superPassword) {
        @Override
        public String toString() {
            return "(secret)";
        }
    }

    private final List<String> inlinePeerKeys;
    private final @Nullable Path peerKeyFile;
    private final @Nullable Path adminTokenFile;
    private final @Nullable Path superPasswordFile;
    private volatile Contents contents;

    /**
     * Reads the files that the configuration names, and reports their problems to it.
     *
     * @param inlinePeerKey takes the place of a file with this text
     */
    SecretFiles(ConfigFile file, @Nullable String inlinePeerKey) {
        inlinePeerKeys = inlinePeerKey == null
                ? List.of()
                : List.of(new String(inlinePeerKey.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        peerKeyFile = pathOf(file, Settings.PEER_KEY_FILE);
        if (inlinePeerKey != null && peerKeyFile != null) {
            file.problem(ImageDemands.PEER_KEY + " and a key file are mutually exclusive: remove one");
        } else if (inlinePeerKeys.stream().anyMatch(key -> key.length() < MIN_KEY_BYTES)) {
            file.problem(ImageDemands.PEER_KEY + " is shorter than " + MIN_KEY_BYTES
                    + " bytes. Create one with: head -c 32 /dev/urandom | base64");
        }
        adminTokenFile = pathOf(file, Settings.ADMIN_TOKEN_FILE);
        superPasswordFile = pathOf(file, Settings.SUPER_PASSWORD_FILE);
        contents = read(file::problem);
        if (contents.peerKeys().stream().limit(1).anyMatch(SecretFiles::hasByteOrderMark)) {
            file.warning("The key in " + peerKeyFile + " starts with a byte order mark, which counts as part of the"
                    + " key: give every member an exact copy of this file");
        }
    }

    /** Returns the key that this member presents, and then its alternate. Empty if peers are not authenticated. */
    public List<byte[]> peerKeys() {
        return contents.peerKeys().stream()
                .map(key -> key.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    /** Returns the accepted bearer tokens. Empty if admin commands are disabled. */
    public List<String> adminTokens() {
        return contents.adminTokens();
    }

    /** Returns an empty string if there is no such password. */
    public String superPassword() {
        return contents.superPassword();
    }

    /** Whether {@link #reload} has anything to read. */
    public boolean hasFiles() {
        return peerKeyFile != null || adminTokenFile != null || superPasswordFile != null;
    }

    /**
     * Reads the files again. May block.
     *
     * @return whether a secret has changed
     * @throws ConfigException if a file is unusable; all previous secrets then stay in effect
     */
    public boolean reload() throws ConfigException {
        var problems = new ArrayList<String>();
        Contents found = read(problems::add);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        // Kubernetes replaces all files at once, which may happen between two reads. Such a mix does not repeat.
        if (found.equals(contents) || !found.equals(read(problems::add))) {
            return false;
        }
        contents = found;
        return true;
    }

    private Contents read(Consumer<String> problems) {
        return new Contents(
                peerKeyFile == null
                        ? inlinePeerKeys
                        : withAlternate(peerKeyFile).stream()
                                .map(path -> readKey(path, problems))
                                .toList(),
                withAlternate(adminTokenFile).stream()
                        .map(path -> readText(Settings.ADMIN_TOKEN_FILE, path, problems))
                        .toList(),
                superPasswordFile == null ? "" : readText(Settings.SUPER_PASSWORD_FILE, superPasswordFile, problems));
    }

    private static List<Path> withAlternate(@Nullable Path path) {
        if (path == null) {
            return List.of();
        }
        Path alternate = Path.of(path + ALTERNATE_SUFFIX);
        return Files.exists(alternate) ? List.of(path, alternate) : List.of(path);
    }

    /** The key is the bytes of the file, which may be binary. Decoding it could change the key of a running ensemble. */
    private static String readKey(Path path, Consumer<String> problems) {
        try {
            String key = Files.readString(path, StandardCharsets.ISO_8859_1).strip();
            if (key.length() < MIN_KEY_BYTES) {
                problems.accept("The key in " + path + " is shorter than " + MIN_KEY_BYTES
                        + " bytes: head -c 32 /dev/urandom | base64 > " + path);
            }
            return key;
        } catch (IOException unreadable) {
            problems.accept("Cannot read quorate.peerKeyFile " + path + ": " + TextFiles.describe(unreadable));
            return "";
        }
    }

    private static String readText(Setting<Path> setting, Path path, Consumer<String> problems) {
        try {
            String text = TextFiles.readValue(path);
            if (text.isEmpty()) {
                problems.accept(setting + " " + path + " is empty: head -c 32 /dev/urandom | base64 > " + path);
            }
            return text;
        } catch (IOException unreadable) {
            problems.accept("Cannot read " + setting + " " + path + ": " + TextFiles.describe(unreadable));
            return "";
        }
    }

    private static boolean hasByteOrderMark(String key) {
        return BYTE_ORDER_MARKS.stream().anyMatch(key::startsWith);
    }

    private static @Nullable Path pathOf(ConfigFile file, Setting<Path> setting) {
        return file.has(setting) ? file.parse(setting) : null;
    }
}
