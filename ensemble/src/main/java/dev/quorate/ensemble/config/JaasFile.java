package dev.quorate.ensemble.config;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a JAAS login configuration. The JDK's parser is not used, because it rejects a byte order mark, and because
 * its error messages quote the text at fault, which may be a password. What the JDK accepts means the same here. In
 * addition, a value without quotes may contain any punctuation that is not likely to be meant as syntax.
 *
 * <pre>
 * Section { module.Class required option="value" ...; ... };
 * </pre>
 */
final class JaasFile {
    /** A reference to a system property. Double braces are literal text. */
    private static final Pattern PROPERTY = Pattern.compile("(?s)\\$\\{\\{.*?(?:}}|\\z)|\\$\\{([^}]*)}");

    private static final String PUNCTUATION = ",`'";
    private static final String VALUE = "a value in double quotes";
    private static final String SINGLE_QUOTES = ", but found single quotes";

    /** One login module of a section. */
    record Module(String className, Map<String, String> options) {}

    private final StreamTokenizer tokens;
    private final Function<String, @Nullable String> properties;

    private JaasFile(String text, Function<String, @Nullable String> properties) {
        this.properties = properties;
        tokens = new StreamTokenizer(new StringReader(text));
        tokens.resetSyntax();
        tokens.wordChars('!', 0xFF);
        tokens.whitespaceChars(0, ' ');
        "{};=/".chars().forEach(tokens::ordinaryChar);
        tokens.commentChar('/');
        tokens.quoteChar('"');
        treatPunctuationAsSyntax();
        tokens.slashSlashComments(true);
        tokens.slashStarComments(true);
    }

    /**
     * Returns the modules of each section.
     *
     * @param properties looks up the system properties that values name as <code>${name}</code>
     * @throws IOException if the text is malformed; the message names the line and quotes nothing
     */
    static Map<String, List<Module>> parse(String text, Function<String, @Nullable String> properties)
            throws IOException {
        return new JaasFile(text, properties).sections();
    }

    private Map<String, List<Module>> sections() throws IOException {
        var sections = new HashMap<String, List<Module>>();
        while (!skip(StreamTokenizer.TT_EOF)) {
            var modules = new ArrayList<Module>();
            if (sections.put(skip('\'') ? tokens.sval : text("a section name"), modules) != null) {
                throw malformed("a section name that was not used before");
            }
            expect('{');
            while (!skip('}')) {
                modules.add(module());
            }
            expect(';');
        }
        return sections;
    }

    private Module module() throws IOException {
        String className = text("a login module or }");
        if (!text("required").matches("(?i)required|requisite|sufficient|optional")) {
            throw malformed("required, requisite, sufficient or optional");
        }
        var options = new HashMap<String, String>();
        while (!skip(';')) {
            String key = text("an option or ;");
            expect('=');
            options.put(key, expand(value()));
        }
        return new Module(className, Map.copyOf(options));
    }

    /** In a value without quotes, a leading quote or a trailing comma is meant as syntax. Elsewhere they are text. */
    private String value() throws IOException {
        PUNCTUATION.chars().forEach(character -> tokens.wordChars(character, character));
        String value = text(VALUE);
        treatPunctuationAsSyntax();
        if (tokens.ttype == StreamTokenizer.TT_WORD
                && (PUNCTUATION.indexOf(value.charAt(0)) >= 0 || value.endsWith(","))) {
            throw malformed(VALUE + (value.startsWith("'") ? SINGLE_QUOTES : ""));
        }
        return value;
    }

    private void treatPunctuationAsSyntax() {
        PUNCTUATION.chars().forEach(tokens::ordinaryChar);
        tokens.quoteChar('\'');
    }

    private String expand(String value) throws IOException {
        var expanded = new StringBuilder();
        Matcher reference = PROPERTY.matcher(value);
        while (reference.find()) {
            String name = reference.group(1);
            String replacement = switch (name) {
                case null -> reference.group();
                case "" -> null;
                case "/" -> "/";
                default -> properties.apply(name);
            };
            if (replacement == null) {
                throw malformed("the name of a system property in ${...}");
            }
            reference.appendReplacement(expanded, Matcher.quoteReplacement(replacement));
        }
        if (reference.appendTail(expanded).isEmpty() && !value.isEmpty()) {
            throw malformed("a system property in ${...} that is not empty");
        }
        return expanded.toString();
    }

    private String text(String expected) throws IOException {
        if (!skip(StreamTokenizer.TT_WORD) && !skip('"')) {
            throw malformed(expected);
        }
        return tokens.sval;
    }

    private void expect(char symbol) throws IOException {
        if (!skip(symbol)) {
            throw malformed(String.valueOf(symbol));
        }
    }

    /** Consumes the next token if it has this type. */
    private boolean skip(int type) throws IOException {
        if (tokens.nextToken() == type) {
            return true;
        }
        tokens.pushBack();
        return false;
    }

    private IOException malformed(String expected) {
        return new IOException(
                "line " + tokens.lineno() + ": expected " + expected + (tokens.ttype == '\'' ? SINGLE_QUOTES : ""));
    }
}
