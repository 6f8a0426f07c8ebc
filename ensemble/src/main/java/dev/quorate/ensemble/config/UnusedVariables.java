package dev.quorate.ensemble.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds the variables that the start scripts of ZooKeeper, Kafka and Debian act on, and that a member ignores. */
final class UnusedVariables {
    /** @param names a pattern */
    private record Group(String names, String advice) {}

    private static final Group JMX = new Group(
            "JMX(_?PORT|AUTH|SSL|HOSTNAME|LOG4J)",
            "the member opens no JMX port. Monitor it with mntr or the admin port's /metrics");

    /** A logback file can refer to these. */
    private static final Group LOG_FILE = new Group("ZOO_LOG_(DIR|FILE)|LOG_DIR", UnusedFlags.LOG_ADVICE);

    private static final List<Group> ANYWHERE = List.of(
            new Group("ZOO_LOG4J_PROP|KAFKA_LOG4J_OPTS", UnusedFlags.LOG_ADVICE),
            new Group("KAFKA_GC_LOG_OPTS|GC_LOG_ENABLED|KAFKA_DEBUG", UnusedFlags.JVM_ADVICE),
            new Group("ZOOPIDFILE|PIDFILE|PIDDIR|ZOO_NOEXEC", "the member runs in the foreground, without a PID file"),
            new Group("CLASSPATH|ZOOMAIN", "the member loads only its own classes"));

    /** In the environment of the process, these either take effect or are not meant for the member. */
    private static final List<Group> ONLY_IN_SCRIPTS = List.of(
            new Group("JAVA|JAVA_HOME", "the member takes Java 25 from the environment that starts it"),
            new Group("USER|GROUP", "the member runs as the user that starts it"),
            new Group(
                    "QUORATE_\\w+|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS|KRB5\\w+|LD_\\w+|MALLOC_\\w+|TZ",
                    "set it in the environment that starts the member, such as its systemd unit"));

    /** Matches an assignment of anything but an empty text. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:^|[\\s;&|])(\\w+)=(?!(\"\"|'')?(\\s|;|$))");

    private final Map<String, String> environment;
    private final UnusedFlags flags;

    UnusedVariables(Map<String, String> environment, UnusedFlags flags) {
        this.environment = environment;
        this.flags = flags;
    }

    /** @param exempt the variables that take effect in this image, or that the log already lists */
    List<String> inEnvironment(Collection<String> exempt, boolean hasLogbackFile) {
        var names = environment.entrySet().stream()
                // Kubernetes sets NAME_PORT=tcp://... for each Service.
                .filter(each -> !each.getValue().isBlank() && !each.getValue().startsWith("tcp://"))
                .map(Map.Entry::getKey)
                .filter(name -> !exempt.contains(name))
                .toList();
        return warnings("The environment", names, List.of(), hasLogbackFile);
    }

    /** @param hasRun whether the script was run, so that the variables with flags took effect */
    List<String> inScript(String path, String text, boolean hasRun, boolean hasLogbackFile) {
        var names = text.lines()
                .flatMap(line ->
                        ASSIGNMENT.matcher(line.replaceFirst("(^|\\s)#.*", "")).results())
                .map(match -> match.group(1))
                .toList();
        var groups = new ArrayList<>(ONLY_IN_SCRIPTS);
        if (!hasRun) {
            groups.add(new Group(
                    String.join("|", ScriptFlags.VARIABLES) + "|ZK_SERVER_HEAP|ZOO_DATADIR_AUTOCREATE_DISABLE",
                    "only bin/quorate-server runs that file"));
        }
        return warnings(path, names, groups, hasLogbackFile);
    }

    private List<String> warnings(String source, List<String> names, List<Group> further, boolean hasLogbackFile) {
        var groups = new ArrayList<>(ANYWHERE);
        if (!hasLogbackFile) {
            groups.addFirst(LOG_FILE);
        }
        groups.add(JMX);
        groups.addAll(further);
        var warnings = new ArrayList<String>();
        for (var group : groups) {
            var unused = names.stream()
                    .filter(Pattern.compile(group.names()).asMatchPredicate())
                    .distinct()
                    .sorted()
                    .toList();
            if (!unused.isEmpty() && !(group.equals(JMX) && flags.hasRemoteJmx())) {
                warnings.add(
                        source + " sets " + String.join(", ", unused) + ", which has no effect: " + group.advice());
            }
        }
        return warnings;
    }
}
