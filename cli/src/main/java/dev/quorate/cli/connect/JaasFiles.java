package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.ensemble.config.JaasFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;

/** Reads the JAAS file that an option names. */
public final class JaasFiles {
    private JaasFiles() {}

    /** Fails unless the file has this section. */
    public static Configuration read(String option, Path file, String section) {
        return readIfPresent(option, file, section)
                .orElseThrow(() -> CliException.usage(option + " " + file + " has no section " + section));
    }

    /** Reads the file that a system property names, and returns empty if it lacks the section. */
    static Optional<Configuration> readProperty(String property, String section) {
        return Optional.ofNullable(System.getProperty(property))
                .flatMap(value -> readIfPresent(property, JaasFile.path(value), section));
    }

    private static Optional<Configuration> readIfPresent(String option, Path file, String section) {
        try {
            Configuration jaas = JaasFile.read(file, section);
            if (jaas != null) {
                for (var module : jaas.getAppConfigurationEntry(section)) {
                    requireClass(module);
                }
            }
            return Optional.ofNullable(jaas);
        } catch (IOException e) {
            throw CliException.usage("Cannot read " + option + " " + file + ": " + CliException.describe(e));
        }
    }

    /** ZooKeeper's client would report a missing class like a wrong password. */
    private static void requireClass(AppConfigurationEntry module) throws IOException {
        try {
            Class.forName(module.getLoginModuleName(), false, JaasFiles.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            if (module.getControlFlag().equals(LoginModuleControlFlag.REQUIRED)
                    || module.getControlFlag().equals(LoginModuleControlFlag.REQUISITE)) {
                throw new IOException("the login module " + module.getLoginModuleName() + " is not supported", missing);
            }
        }
    }
}
