package dev.quorate.ensemble.config;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The password files in {@code quorate.saslUsersDir}. A login reads its user's file, and the checks use the files'
 * attributes. All methods may block, and any thread may call them.
 */
final class UserFiles {
    /** The name comes from the client. It must be a plain file name, and not one of Kubernetes' hidden links. */
    private static final Pattern NAME = Pattern.compile("[^./\\\\\\p{Cntrl}][^/\\\\\\p{Cntrl}]*");

    /** Editors and deployment tools keep the old password under such a name. */
    private static final Pattern BACKUP_NAME = Pattern.compile("(?s).*(~|\\.bak|\\.old|\\.orig|\\.save)");

    private static final int MAX_PASSWORD_BYTES = 64 << 10;

    /** A shell or an editor leaves a line end in a file that it empties, and perhaps a byte order mark. */
    private static final int MAX_BLANK_BYTES = 6;

    /** A status shows a limited number of files, which must leave room for the TLS files. */
    private static final int MAX_REPORTED = 5;

    private static final int MAX_NAMED = 20;

    private final Path directory;

    /** The users whose files a login has read, until they are revoked. */
    private final Map<String, Admitted> admitted = new ConcurrentHashMap<>();

    private final class Admitted {
        final String user;
        final FileLogin login;
        final LoginFiles.Turn turn = new LoginFiles.Turn();
        /** Only the thread that has the turn uses it. */
        int absences;

        Admitted(String user) {
            this.user = user;
            this.login = new FileLogin(
                    "the password file of user " + LogText.quote(user) + " is deleted or has no password");
        }

        void check(Runnable onRevoked) {
            absences = isRemoved(directory.resolve(user)) ? absences + 1 : 0;
            if (absences == SecretFile.READINGS_UNTIL_REVOKED) {
                admitted.remove(user);
                login.revoke();
                onRevoked.run();
            }
        }
    }

    UserFiles(Path directory) {
        this.directory = directory;
    }

    /** Returns null for an unknown user. */
    @Nullable
    Password find(String user) throws IOException {
        if (!NAME.matcher(user).matches() || BACKUP_NAME.matcher(user).matches()) {
            return null;
        }
        Path file = directory.resolve(user);
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_PASSWORD_BYTES) {
            return null;
        }
        String text = TextFiles.readValue(file);
        return text.isEmpty() ? null : new Password(text, admitted.computeIfAbsent(user, Admitted::new).login);
    }

    /** Revokes the logins of the users whose files stay deleted, or hold no password. A changed password revokes nothing. */
    void checkAdmitted(Runnable onRevoked) {
        admitted.values().forEach(each -> each.turn.take(() -> each.check(onRevoked)));
    }

    /** An I/O error, or a folder that is missing or unreadable, says nothing about a user. */
    private boolean isRemoved(Path file) {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return !attributes.isRegularFile() || attributes.size() > MAX_PASSWORD_BYTES || isEmpty(file, attributes);
        } catch (NoSuchFileException deleted) {
            return directoryProblem() == null;
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isEmpty(Path file, BasicFileAttributes attributes) throws IOException {
        return attributes.size() <= MAX_BLANK_BYTES
                && (attributes.size() == 0 || TextFiles.readValue(file).isEmpty());
    }

    @Nullable
    String directoryProblem() {
        return Files.isDirectory(directory) && Files.isReadable(directory)
                ? null
                : Settings.SASL_USERS_DIR + " " + directory + " is not a readable directory";
    }

    /** Such a file refuses only its own user, so it prevents no start. */
    Stream<UnusableFile> unusable() {
        var problems = new TreeMap<String, String>();
        try (Stream<Path> entries = Files.list(directory)) {
            entries.forEach(entry -> {
                String name = entry.getFileName().toString();
                String problem = NAME.matcher(name).matches() ? problem(entry) : null;
                if (problem != null) {
                    problems.put(name, problem + ". No secret of this file is accepted");
                }
            });
        } catch (IOException | UncheckedIOException reportedForTheDirectory) {
            return Stream.empty();
        }
        var reported =
                new ArrayList<>(problems.values().stream().limit(MAX_REPORTED).toList());
        if (problems.size() > MAX_REPORTED) {
            reported.add(directory + " has further files that are no login (" + (problems.size() - MAX_REPORTED) + "): "
                    + problems.keySet().stream()
                            .skip(MAX_REPORTED)
                            .limit(MAX_NAMED)
                            .collect(Collectors.joining(", ")));
        }
        return reported.stream().map(message -> new UnusableFile(message, false));
    }

    private static @Nullable String problem(Path entry) {
        String subject = "password file " + entry;
        try {
            var attributes = Files.readAttributes(entry, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                return attributes.isDirectory() ? null : "The " + subject + " is not a regular file";
            } else if (BACKUP_NAME.matcher(entry.getFileName().toString()).matches()) {
                return "The " + subject + " has the name of a backup: delete it, or give that user another name";
            } else if (attributes.size() > MAX_PASSWORD_BYTES) {
                return "The " + subject + " is larger than " + (MAX_PASSWORD_BYTES >> 10) + " KiB";
            }
            entry.getFileSystem().provider().checkAccess(entry, AccessMode.READ);
            return isEmpty(entry, attributes) ? "The " + subject + " is empty" : null;
        } catch (NoSuchFileException deleted) {
            return Files.isSymbolicLink(entry) ? "The " + subject + " is a broken link" : null;
        } catch (IOException unreadable) {
            return "Cannot read the " + subject + ": " + SaslConfigReader.describe(unreadable);
        }
    }
}
