package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Terminal;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a session authenticates. */
public final class LoginOptions {
    private static final String PASSWORD_VARIABLE = "QUORATE_PASSWORD";

    @Option(names = "--digest-user", paramLabel = "NAME", description = "Authenticate with the digest scheme.")
    private @Nullable String digestUser;

    @Option(names = "--sasl-user", paramLabel = "NAME", description = "Authenticate with SASL and DIGEST-MD5.")
    private @Nullable String saslUser;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "The file with the user's password. Default: the value of " + PASSWORD_VARIABLE + ".")
    private @Nullable Path passwordFile;

    @Option(
            names = "--jaas-config",
            paramLabel = "FILE",
            description = "Authenticate with SASL, such as Kerberos, by the section Client of this JAAS file.")
    private @Nullable Path jaasFile;

    @Option(
            names = "--server-principal",
            paramLabel = "NAME",
            description = "The servers' Kerberos principal. Default: zookeeper/HOST.")
    private @Nullable String serverPrincipal;

    public Login login(Terminal terminal) {
        if (Stream.of(digestUser, saslUser, jaasFile).filter(Objects::nonNull).count() > 1) {
            throw CliException.usage("Use only one of --digest-user, --sasl-user and --jaas-config");
        }
        if (jaasFile != null) {
            return new Login.Jaas(jaasFile, serverPrincipal);
        }
        String user = digestUser == null ? saslUser : digestUser;
        if (user == null) {
            if (passwordFile != null) {
                throw CliException.usage("--password-file needs --digest-user or --sasl-user");
            }
            return new Login.Anonymous();
        }
        String password = passwordFile == null
                ? terminal.environment().get(PASSWORD_VARIABLE)
                : SecretFiles.read("--password-file", passwordFile);
        if (password == null) {
            throw CliException.usage("No password for " + user + ": use --password-file or set " + PASSWORD_VARIABLE);
        }
        return new Login.Password(user, password, saslUser != null);
    }
}
