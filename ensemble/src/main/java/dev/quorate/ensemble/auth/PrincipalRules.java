package dev.quorate.ensemble.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns a principal {@code name/host@REALM} into the id of a {@code sasl} identity, as ZooKeeper does. The first
 * {@code auth_to_local} rule that applies gives the name, and the host and the realm are appended unless they are
 * configured away. A principal to which no rule applies keeps its full name, so a user of a foreign realm never
 * becomes the local user of the same name.
 */
public final class PrincipalRules {
    private static final Pattern PRINCIPAL = Pattern.compile("(?<name>[^/@]*)(?:/(?<host>[^/@]*))?@(?<realm>[^/@]*)");
    private static final Pattern RULE =
            Pattern.compile("\\s*(?:DEFAULT|RULE:\\[(?<components>\\d{1,9}):(?<format>[^]]*)]"
                    + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?)");
    private static final Pattern PARAMETER = Pattern.compile("\\$(\\d{0,9})");

    private interface Rule {
        /** @param parts the realm, the name, and the host if there is one */
        @Nullable
        String apply(List<String> parts);
    }

    private final List<Rule> rules = new ArrayList<>();
    private final boolean removeHost;
    private final boolean removeRealm;

    /**
     * @param authToLocal rules in the syntax of krb5.conf, separated by whitespace
     * @param defaultRealm the realm to which the rule {@code DEFAULT} applies
     * @throws IllegalArgumentException if a rule is malformed
     */
    public PrincipalRules(String authToLocal, String defaultRealm, boolean removeHost, boolean removeRealm) {
        this.removeHost = removeHost;
        this.removeRealm = removeRealm;
        String text = authToLocal.strip();
        Matcher rule = RULE.matcher(text);
        for (int at = 0; at < text.length(); at = rule.end()) {
            if (!rule.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException("expected DEFAULT or RULE:[n:format](regex)s/from/to/ at: "
                        + text.substring(at).strip());
            }
            rules.add(
                    rule.group("format") == null
                            ? parts -> parts.getFirst().equals(defaultRealm) ? parts.get(1) : null
                            : parseRule(rule));
        }
    }

    private static Rule parseRule(Matcher rule) {
        int components = Integer.parseInt(rule.group("components"));
        String format = rule.group("format");
        if (PARAMETER
                .matcher(format)
                .results()
                .anyMatch(number -> number.group(1).isEmpty() || Integer.parseInt(number.group(1)) > components)) {
            throw new IllegalArgumentException("the format " + format + " may use only $0 to $" + components);
        }
        Pattern filter = rule.group("filter") == null ? null : Pattern.compile(rule.group("filter"));
        Pattern from = rule.group("from") == null ? null : Pattern.compile(rule.group("from"));
        String to = rule.group("to");
        boolean all = rule.group("all") != null;
        return parts -> {
            if (parts.size() != components + 1) {
                return null;
            }
            String name = PARAMETER
                    .matcher(format)
                    .replaceAll(number -> Matcher.quoteReplacement(parts.get(Integer.parseInt(number.group(1)))));
            if (filter != null && !filter.matcher(name).matches()) {
                return null;
            }
            if (from == null) {
                return name;
            }
            return all ? from.matcher(name).replaceAll(to) : from.matcher(name).replaceFirst(to);
        };
    }

    /** Returns the id for an authenticated principal. A name without a realm is its own id. */
    String idOf(String principal) {
        Matcher parsed = PRINCIPAL.matcher(principal);
        if (!parsed.matches()) {
            return principal;
        }
        String realm = parsed.group("realm");
        String host = parsed.group("host");
        var parts = host == null ? List.of(realm, parsed.group("name")) : List.of(realm, parsed.group("name"), host);
        for (Rule rule : rules) {
            String name = rule.apply(parts);
            if (name == null) {
                continue;
            }
            if (name.contains("/") || name.contains("@")) {
                break; // ZooKeeper tries no further rule either
            }
            return name + (host == null || removeHost ? "" : "/" + host) + (removeRealm ? "" : "@" + realm);
        }
        return principal;
    }
}
