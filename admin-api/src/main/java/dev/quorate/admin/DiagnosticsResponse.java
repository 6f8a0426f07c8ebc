package dev.quorate.admin;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The response to {@code POST /v1/diagnostics}: what a bug report needs from a member's process. A value that may be a
 * secret is {@link #OMITTED}.
 *
 * @param settings the value in force of each setting, by zoo.cfg key
 * @param jvmOptions see {@link #withoutSecret}
 * @param log the most recent lines at level INFO and above, the oldest first
 * @param threads the stack of each platform thread
 */
public record DiagnosticsResponse(Map<String, String> settings, List<String> jvmOptions, String log, String threads) {
    public static final String OMITTED = "(omitted)";

    private static final Pattern HARMLESS_OPTION =
            Pattern.compile("-XX:[-+]\\w+|(-Xm[sxn]|-Xss|-XX:\\w+=)[0-9.]+[kKmMgG]?|-D[-.\\w]+=(true|false)");
    private static final Pattern OPTION_NAME = Pattern.compile("(-D[-.\\w]+|-XX:\\w+)=|-[-a-zA-Z]+[:=]");

    /** Returns a JVM option whole if it is a switch or a size, and otherwise only its name. */
    public static String withoutSecret(String jvmOption) {
        if (HARMLESS_OPTION.matcher(jvmOption).matches()) {
            return jvmOption;
        }
        Matcher name = OPTION_NAME.matcher(jvmOption);
        return (name.lookingAt() ? name.group() : "") + OMITTED;
    }
}
