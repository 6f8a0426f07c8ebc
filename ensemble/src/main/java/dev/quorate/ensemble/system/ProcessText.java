package dev.quorate.ensemble.system;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds arguments and variables that the JVM could not decode by the locale. It replaces each such byte with the same
 * character, so different passwords or ids would become equal.
 */
public final class ProcessText {
    private static final char REPLACEMENT = '\uFFFD';

    /** The variables that a member or the tool reads. The others may hold any bytes. */
    private static final Pattern READ = Pattern.compile(
            "(QUORATE|ZOO|ZK_|AWS_|KAFKA_).*|.*JVMFLAGS|JAVA_OPTS|EXTRA_ARGS|KUBECONFIG|(?i:https?_proxy)");

    private ProcessText() {}

    /** Describes the first such text and the remedy. It quotes no value, which may be a password. */
    public static Optional<String> findUndecoded(List<String> arguments, Map<String, String> environment) {
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).indexOf(REPLACEMENT) >= 0) {
                return Optional.of(describe("Argument " + (i + 1)));
            }
        }
        for (var variable : environment.entrySet()) {
            if (variable.getValue().indexOf(REPLACEMENT) >= 0
                    && READ.matcher(variable.getKey()).matches()) {
                return Optional.of(describe(variable.getKey()));
            }
        }
        return Optional.empty();
    }

    private static String describe(String source) {
        return source + " is not valid text in the locale's encoding, " + System.getProperty("sun.jnu.encoding")
                + ". Set LC_ALL to an installed locale that fits the text; 'locale -a' lists them";
    }
}
