package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.ensemble.config.JaasFile;
import java.io.IOException;
import java.nio.file.Path;
import javax.security.auth.login.Configuration;

/** Reads the JAAS file that an option names. */
public final class JaasFiles {
    private JaasFiles() {}

    /** Fails unless the file has this section. */
    public static Configuration read(String option, Path file, String section) {
        try {
            Configuration jaas = JaasFile.read(file, section);
            if (jaas == null) {
                throw CliException.usage(option + " " + file + " has no section " + section);
            }
            return jaas;
        } catch (IOException e) {
            throw CliException.usage("Cannot read " + option + " " + file + ": " + CliException.describe(e));
        }
    }
}
