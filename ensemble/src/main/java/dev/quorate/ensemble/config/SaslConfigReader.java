package dev.quorate.ensemble.config;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.ensemble.auth.KerberosService;
import dev.quorate.ensemble.auth.PrincipalRules;
import dev.quorate.ensemble.auth.SaslSettings;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import org.jspecify.annotations.Nullable;

/** Builds the {@link SaslSettings} from a zoo.cfg, its JAAS file and its directory of users. */
final class SaslConfigReader {
    private static final String USER_PREFIX = "user_";
    private static final String KERBEROS_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private final ConfigFile file;
    private final SettingValues values;
    private final SecretFiles secrets;
    private final Map<String, String> jaasUsers = new HashMap<>();
    private boolean hasPasswordModule;
    private @Nullable KerberosService kerberos;

    /** @param users further DIGEST-MD5 users, with their passwords */
    SaslConfigReader(ConfigFile file, SettingValues values, SecretFiles secrets, Map<String, String> users) {
        this.secrets = secrets;
        jaasUsers.putAll(users);
        hasPasswordModule = !users.isEmpty();
        this.file = file;
        this.values = values;
    }

    /** Returns null if no mechanism is configured. */
    @Nullable
    SaslSettings read() {
        readJaasSection().forEach(this::addModule);
        if (file.has(Settings.KERBEROS_KEYTAB)) {
            addKerberos(values.get(Settings.KERBEROS_KEYTAB).toString(), KerberosService.ANY_PRINCIPAL);
        }
        UserFiles users = userFiles();
        boolean hasSuperPassword = file.has(Settings.SUPER_PASSWORD_FILE);
        boolean hasPasswords = hasPasswordModule || users != null || hasSuperPassword;
        if (!hasPasswords && kerberos == null) {
            return null;
        }
        if (hasPasswords && Boolean.parseBoolean(file.lines().get("fips-mode"))) {
            file.safetyWarning(
                    "fips-mode=true has no effect: this member offers DIGEST-MD5. To stop that, remove its users");
        }
        if (file.has(Settings.SASL_SUPER_PASSWORD)) {
            // As in ZooKeeper, it replaces the password of a user that the JAAS file must list.
            jaasUsers.replace(AuthIdentity.SUPER_USER, values.get(Settings.SASL_SUPER_PASSWORD));
        }
        var listed = Map.copyOf(jaasUsers);
        SaslSettings.Passwords passwords = user -> {
            if (hasSuperPassword && user.equals(AuthIdentity.SUPER_USER)) {
                return secrets.superPassword();
            } else if (listed.containsKey(user)) {
                return new Password(listed.get(user), null);
            }
            return users == null ? null : users.find(user);
        };
        return new SaslSettings(
                hasPasswords ? passwords : null,
                kerberos,
                rules(),
                file.valuesOfFamily(Settings.SASL_SUPER_USER),
                hasSuperPassword);
    }

    private List<AppConfigurationEntry> readJaasSection() {
        if (!file.has(Settings.JAAS_FILE)) {
            return List.of();
        }
        Path jaasFile = JaasFile.path(values.get(Settings.JAAS_FILE).toString());
        String name = values.get(Settings.JAAS_SECTION);
        try {
            var jaas = JaasFile.read(jaasFile, name);
            if (jaas != null) {
                return List.of(jaas.getAppConfigurationEntry(name));
            }
            file.safetyWarning("The JAAS file " + jaasFile + " has no section " + name + ", so it configures no SASL");
        } catch (IOException unusable) {
            file.problem("Cannot read the JAAS file " + jaasFile + ": " + describe(unusable));
        }
        return List.of();
    }

    /** Some of ZooKeeper's images run as root, which can read every file. */
    static String describe(IOException failure) {
        return TextFiles.describe(failure)
                + (failure instanceof AccessDeniedException
                        ? ". The member runs as user " + user() + ": let that user read the file, with chown or chmod"
                        : "");
    }

    /** A container's user often has no name. */
    private static Object user() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException notLinux) {
            return System.getProperty("user.name");
        }
    }

    private void addModule(AppConfigurationEntry module) {
        var options = new HashMap<String, String>();
        module.getOptions().forEach((key, value) -> options.put(key, (String) value));
        if (module.getLoginModuleName().equals(JaasFile.DIGEST_MODULE)) {
            hasPasswordModule = true;
            options.forEach((key, password) -> {
                if (key.startsWith(USER_PREFIX)) {
                    jaasUsers.put(key.substring(USER_PREFIX.length()), password);
                    if (password.matches("[“‘].*[”’]")) {
                        file.warning("The typographic quotes around " + key + " in the JAAS file are part of the"
                                + " password: replace them with plain double quotes");
                    }
                }
            });
        } else if (module.getLoginModuleName().equals(KERBEROS_MODULE)) {
            addKerberos(options.get("keyTab"), options.get("principal"));
        } else {
            file.problem("The JAAS login module " + module.getLoginModuleName() + " is not supported: use "
                    + JaasFile.DIGEST_MODULE + ", " + KERBEROS_MODULE + " or "
                    + Settings.SASL_USERS_DIR);
        }
    }

    private void addKerberos(@Nullable String keytab, @Nullable String principal) {
        if (keytab == null || principal == null) {
            file.problem("The Krb5LoginModule of the JAAS file needs the options keyTab and principal");
            return;
        }
        if (kerberos != null) {
            file.problem("Kerberos is configured twice: keep one Krb5LoginModule, or only " + Settings.KERBEROS_KEYTAB);
            return;
        }
        try {
            Path keytabFile = Path.of(keytab.replaceFirst("^(?i)file:", ""));
            if (check(() -> keytabProblem(keytabFile))) {
                kerberos = new KerberosService(principal, keytabFile);
            }
        } catch (InvalidPathException invalid) {
            file.problem("The JAAS option keyTab is not a path: " + keytab);
        } catch (IllegalArgumentException unusable) {
            file.problem("Cannot use the Kerberos principal " + principal + ": " + unusable.getMessage());
        }
    }

    private static @Nullable String keytabProblem(Path keytab) {
        try {
            String problem = KerberosService.attributeProblem(keytab);
            if (problem != null) {
                return problem;
            }
            try (var in = Files.newInputStream(keytab)) {
                byte[] version = in.readNBytes(2);
                return version.length < 2 || version[0] != 5 ? "The file " + keytab + " is not a keytab" : null;
            }
        } catch (IOException unreadable) {
            return "Cannot read the keytab " + keytab + ": " + describe(unreadable);
        }
    }

    /** Checks a file now and while the member runs. Returns whether it is usable now. */
    private boolean check(Supplier<@Nullable String> problem) {
        secrets.loginFiles()
                .add(() -> Stream.ofNullable(problem.get()).map(message -> new UnusableFile(message, true)));
        String found = problem.get();
        if (found != null) {
            file.problem(found);
        }
        return found == null;
    }

    private @Nullable UserFiles userFiles() {
        if (!file.has(Settings.SASL_USERS_DIR)) {
            return null;
        }
        var users = new UserFiles(values.get(Settings.SASL_USERS_DIR));
        check(users::directoryProblem);
        secrets.loginFiles().setUsers(users);
        return users;
    }

    private PrincipalRules rules() {
        String realm = values.get(Settings.KERBEROS_REALM);
        if (realm.isEmpty() && kerberos != null) {
            realm = KerberosService.defaultRealm();
        }
        boolean removeHost = values.get(Settings.KERBEROS_REMOVE_HOST);
        boolean removeRealm = values.get(Settings.KERBEROS_REMOVE_REALM);
        try {
            return new PrincipalRules(values.get(Settings.AUTH_TO_LOCAL), realm, removeHost, removeRealm);
        } catch (IllegalArgumentException malformed) {
            file.problem(Settings.AUTH_TO_LOCAL + ": " + malformed.getMessage());
            return new PrincipalRules("", realm, removeHost, removeRealm);
        }
    }
}
