package dev.quorate.cli.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the entries of the operator's log that are about one Ensemble. The operator also serves other teams, so an
 * entry whose subject is not certain is omitted.
 */
final class OperatorLog {
    /** A line of text or JSON that begins an entry. The other lines continue one, as a stack trace does. */
    private static final Pattern ENTRY = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\S+ +\\w+ +\\S+ - (.*)|\\{\".*");

    /** The ways in which the operator and its libraries name an object. The first in a message is its subject. */
    private static final Pattern OBJECT = Pattern.compile(
            "(?<![\\w./:-])[a-z0-9-]+/[a-z0-9.-]+|name='[^']*', namespace='[^']*'|namespace=[^,]*, ensemble=[^]]*");

    private final Pattern own;

    OperatorLog(String namespace, String ensemble) {
        own = Pattern.compile(
                "%1$s/((data|log)-)?%2$s(-[0-9]+)?|name='%2$s', namespace='%1$s'|namespace=%1$s, ensemble=%2$s"
                        .formatted(Pattern.quote(namespace), Pattern.quote(ensemble)));
    }

    String select(String log) {
        var selected = new StringBuilder();
        boolean keep = false;
        for (String line : log.lines().toList()) {
            Matcher entry = ENTRY.matcher(line);
            if (entry.matches()) {
                keep = isOwn(entry.group(1) == null ? jsonMessage(line) : entry.group(1));
            }
            if (keep) {
                selected.append(line).append('\n');
            }
        }
        return selected.toString();
    }

    private boolean isOwn(String message) {
        Matcher subject = OBJECT.matcher(message);
        return message.startsWith("Acquired Lease ")
                || (subject.find() && own.matcher(subject.group()).matches());
    }

    private static String jsonMessage(String line) {
        try {
            return Redactor.JSON.readTree(line).path("formattedMessage").asText();
        } catch (JsonProcessingException cut) {
            return "";
        }
    }
}
