package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CliException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.regex.Pattern;
import javax.security.auth.login.Configuration;

/** Reads the JAAS file that an option names. */
public final class JaasFiles {
    private static final Pattern LINE = Pattern.compile("Line (\\d+):");

    private JaasFiles() {}

    /** Fails unless the file has this section. */
    public static Configuration read(String option, Path file, String section) {
        if (!Files.isReadable(file)) {
            throw CliException.usage("Cannot read " + option + " " + file);
        }
        try {
            var jaas = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
            if (jaas.getAppConfigurationEntry(section) == null) {
                throw CliException.usage(option + " " + file + " has no section " + section);
            }
            return jaas;
        } catch (GeneralSecurityException | SecurityException e) {
            // The parser's message may quote a password.
            var line = LINE.matcher(String.valueOf(e.getMessage()));
            throw CliException.usage(option + " " + file + " is not a valid JAAS file"
                    + (line.find() ? ": check line " + line.group(1) + ", and put values in double quotes" : ""));
        }
    }
}
