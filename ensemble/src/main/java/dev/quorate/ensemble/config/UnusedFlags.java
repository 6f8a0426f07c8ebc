package dev.quorate.ensemble.config;

import dev.quorate.ensemble.logging.Logging;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link ScriptFlags} that have no effect, by comparing them with the arguments that this JVM got. No message
 * quotes what follows an equals sign, which may be a password.
 */
final class UnusedFlags {
    static final String JVM_ADVICE = "pass JVM options in QUORATE_JVM_FLAGS, or in JAVA_TOOL_OPTIONS for the image";
    static final String LOG_ADVICE =
            "set quorate.logLevel, or name a logback file with -D" + Logging.CONFIGURATION_PROPERTY;

    /** These ask for nothing, or for what every member does. A local tool can always attach by JMX. */
    private static final Pattern SATISFIED = Pattern.compile(
            "-server|-d64|-name|-Dcom\\.sun\\.management\\.jmxremote(=true)?|-Dfile\\.encoding=(?i:UTF-?8)");

    /** The JVM reads these properties before the member can set them. */
    private static final Pattern READ_AT_JVM_START = Pattern.compile("-D(com\\.sun\\.management\\..*|file\\.encoding"
            + "|java\\.(io\\.tmpdir|library\\.path|security\\.(manager|policy))"
            + "|user\\.(language|country|dir))");

    private static final Pattern LOG4J = Pattern.compile("-Dlog4j2?\\..*");

    /** Only a logback file can refer to these. */
    private static final Pattern FOR_LOGBACK_FILE =
            Pattern.compile("-D(kafka\\.logs\\.dir|zookeeper\\.(log\\.(dir|file|threshold)|root\\.logger))");

    private static final Pattern HEAP = Pattern.compile("(?:-Xmx|-XX:MaxHeapSize=)(\\d+)([kKmMgGtT]?)");

    private final Supplier<List<String>> jvmArguments;

    /** @param jvmArguments in rising precedence. They are slow to get, so a member without flags does not ask */
    UnusedFlags(Supplier<List<String>> jvmArguments) {
        this.jvmArguments = jvmArguments;
    }

    /** Returns one warning for each reason that applies to a word of the variable. */
    List<String> warnings(String variable, List<String> words, boolean hasLogbackFile) {
        var namesByReason = new LinkedHashMap<String, List<String>>();
        for (var word : words) {
            var reason = reason(word, hasLogbackFile);
            if (reason != null) {
                namesByReason
                        .computeIfAbsent(reason, first -> new ArrayList<>())
                        .add(name(word));
            }
        }
        return namesByReason.entrySet().stream()
                .map(each -> variable + ": " + String.join(", ", each.getValue()) + " has no effect: " + each.getKey())
                .toList();
    }

    static boolean isForLogbackFile(String flag) {
        return FOR_LOGBACK_FILE.matcher(name(flag)).matches();
    }

    boolean hasRemoteJmx() {
        return lastArgumentNamed("-Dcom.sun.management.jmxremote.port") != null;
    }

    /** Returns null if the word takes effect. */
    private @Nullable String reason(String word, boolean hasLogbackFile) {
        if (!word.startsWith("-") || SATISFIED.matcher(word).matches()) {
            return null;
        } else if (LOG4J.matcher(name(word)).matches() || (!hasLogbackFile && isForLogbackFile(word))) {
            return LOG_ADVICE;
        } else if (HEAP.matcher(word).matches()) {
            return heapReason(word);
        } else if (word.startsWith("-D")) {
            return propertyReason(word);
        }
        return jvmArguments.get().contains(word) ? null : JVM_ADVICE;
    }

    private @Nullable String heapReason(String word) {
        var sizes = jvmArguments.get().stream().filter(HEAP.asMatchPredicate()).toList();
        if (!sizes.isEmpty() && heapBytes(sizes.getLast()) == heapBytes(word)) {
            return null;
        }
        return sizes.contains(word) ? sizes.getLast() + " overrides it, so remove one of the two" : JVM_ADVICE;
    }

    private @Nullable String propertyReason(String word) {
        var given = lastArgumentNamed(name(word));
        if (given == null) {
            return READ_AT_JVM_START.matcher(name(word)).matches() ? JVM_ADVICE : null;
        }
        return given.equals(word) ? null : "the JVM got another value, as from QUORATE_JVM_FLAGS or JAVA_TOOL_OPTIONS";
    }

    private @Nullable String lastArgumentNamed(String name) {
        return jvmArguments.get().reversed().stream()
                .filter(argument -> name(argument).equals(name))
                .findFirst()
                .orElse(null);
    }

    private static String name(String flag) {
        return flag.replaceFirst("=.*", "");
    }

    private static double heapBytes(String flag) {
        var size = HEAP.matcher(flag).results().findFirst().orElseThrow();
        int power = size.group(2).isEmpty() ? 0 : "kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT)) + 1;
        return Math.scalb(Double.parseDouble(size.group(1)), 10 * power);
    }
}
