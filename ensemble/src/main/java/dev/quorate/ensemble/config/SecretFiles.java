package dev.quorate.ensemble.config;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The secrets that a member reads from files, and reads again while it runs: the peer key, the admin token and the
 * superuser's password. An unusable file holds back no other.
 *
 * <p>The key and the token may each have an <em>alternate</em>, in a file of the same name plus {@code .alt}. A member
 * accepts the alternate but never presents it, so a secret can be replaced one member at a time.
 */
public final class SecretFiles {
    private static final String ALTERNATE_SUFFIX = ".alt";

    /** The marks of UTF-8 and UTF-16, read as ISO 8859-1. */
    private static final List<String> BYTE_ORDER_MARKS = List.of("ï»¿", "ÿþ", "þÿ");

    /** Each list has the secret and then its alternate. A key has one character for each byte. */
    private record Contents(
            List<String> peerKeys,
            List<String> adminTokens,
            @Nullable Password superPassword) {
        @Override
        public String toString() {
            return "(secret)";
        }
    }

    private final List<String> inlinePeerKeys;
    private final List<SecretFile> files = new ArrayList<>();
    private final LoginFiles loginFiles = new LoginFiles();
    private List<SecretFile.Reading> applied = List.of();
    private volatile Contents contents;
    private volatile List<UnusableFile> unusable = List.of();

    /**
     * Reads the files that the configuration names, and reports their problems to it.
     *
     * @param inlinePeerKey takes the place of a file with this text
     */
    SecretFiles(ConfigFile file, @Nullable String inlinePeerKey) {
        inlinePeerKeys = inlinePeerKey == null
                ? List.of()
                : List.of(new String(inlinePeerKey.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        if (inlinePeerKey != null && file.has(Settings.PEER_KEY_FILE)) {
            file.problem(ImageDemands.PEER_KEY + " and a key file are mutually exclusive: remove one");
        } else if (inlinePeerKeys.stream().anyMatch(key -> key.length() < SecretFile.MIN_KEY_BYTES)) {
            file.problem(ImageDemands.PEER_KEY + " is shorter than " + SecretFile.MIN_KEY_BYTES
                    + " bytes. Create one with: head -c 32 /dev/urandom | base64");
        }
        for (var setting : List.of(Settings.PEER_KEY_FILE, Settings.ADMIN_TOKEN_FILE, Settings.SUPER_PASSWORD_FILE)) {
            if (file.has(setting)) {
                Path path = file.parse(setting);
                files.add(new SecretFile(setting, path, false));
                if (!setting.equals(Settings.SUPER_PASSWORD_FILE)) {
                    files.add(new SecretFile(setting, Path.of(path + ALTERNATE_SUFFIX), true));
                }
            }
        }
        contents = apply(read(), null);
        for (int i = 0; i < files.size(); i++) {
            UnusableFile found = files.get(i).unusable();
            if (found != null && found.preventsStart()) {
                file.problem(Objects.requireNonNull(applied.get(i).problem()));
            }
        }
        if (contents.peerKeys().stream().limit(1).anyMatch(SecretFiles::hasByteOrderMark)) {
            file.warning("The key in " + file.text(Settings.PEER_KEY_FILE) + " starts with a byte order mark, which"
                    + " counts as part of the key: give every member an exact copy of this file");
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

    /** Returns null if there is no such password. */
    public @Nullable Password superPassword() {
        return contents.superPassword();
    }

    public LoginFiles loginFiles() {
        return loginFiles;
    }

    /** Includes those of the {@link #loginFiles}. */
    public List<UnusableFile> unusableFiles() {
        return Stream.concat(unusable.stream(), loginFiles.unusable()).toList();
    }

    /** Whether {@link #reload} has anything to read. */
    public boolean hasFiles() {
        return !files.isEmpty();
    }

    /** Reads the files again, and returns whether a secret has changed. May block. Only one thread may call this. */
    public boolean reload() {
        var readings = read();
        // Kubernetes replaces all files at once, which may happen between two reads. Such a mix does not repeat.
        if (!readings.equals(applied) && !readings.equals(read())) {
            return false;
        }
        Contents before = contents;
        contents = apply(readings, before.superPassword());
        return !contents.equals(before);
    }

    private List<SecretFile.Reading> read() {
        return files.stream().map(SecretFile::read).toList();
    }

    private Contents apply(List<SecretFile.Reading> readings, @Nullable Password previousSuper) {
        for (int i = 0; i < files.size(); i++) {
            files.get(i).apply(readings.get(i));
        }
        applied = readings;
        unusable = files.stream()
                .flatMap(file -> Stream.ofNullable(file.unusable()))
                .toList();
        return new Contents(
                inlinePeerKeys.isEmpty() ? secretsFor(Settings.PEER_KEY_FILE) : inlinePeerKeys,
                secretsFor(Settings.ADMIN_TOKEN_FILE),
                replaceSuperPassword(previousSuper));
    }

    /** Revokes the logins with the previous password, unless it is still in force. */
    private @Nullable Password replaceSuperPassword(@Nullable Password previous) {
        List<String> texts = secretsFor(Settings.SUPER_PASSWORD_FILE);
        if (previous != null && texts.contains(previous.text())) {
            return previous;
        } else if (previous != null) {
            Objects.requireNonNull(previous.login()).revoke();
        }
        return texts.isEmpty()
                ? null
                : new Password(texts.getFirst(), new FileLogin("the superuser's password is replaced or removed"));
    }

    private List<String> secretsFor(Setting<Path> setting) {
        return files.stream()
                .filter(file -> file.isFor(setting))
                .map(SecretFile::secret)
                .filter(secret -> !secret.isEmpty())
                .toList();
    }

    private static boolean hasByteOrderMark(String key) {
        return BYTE_ORDER_MARKS.stream().anyMatch(key::startsWith);
    }
}
