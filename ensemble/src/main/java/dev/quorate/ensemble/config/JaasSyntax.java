package dev.quorate.ensemble.config;

import java.io.IOException;
import java.util.HashSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the first defect of a JAAS file that the JDK has refused. The JDK's own message quotes passwords, depends on
 * the locale, and skips the lines of block comments when it counts.
 */
final class JaasSyntax {
    private static final String WORD = "[a-zA-Z$_*[^\\x00-\\x9F]][-.\\w$*[^\\x00-\\x9F]]*+";
    private static final String QUOTED = "\"(?:[^\"\\\\\\n]|\\\\.)*+\"";
    private static final String IGNORED = "(?:[\\x00- ]|//[^\\n]*+|/\\*.*?\\*/)*+";
    private static final Pattern TOKEN = Pattern.compile(
            IGNORED + "((?<text>" + WORD + "|" + QUOTED + ")|'[^'\\n]*+'|\\d++|/\\*|.|\\z)", Pattern.DOTALL);
    private static final Pattern FLAG = Pattern.compile("(?i)\"?(required|requisite|sufficient|optional)\"?");
    private static final Pattern PROPERTY = Pattern.compile("\\$\\{([^{}/][^}]*)}");

    private final String text;
    private final Matcher token;
    private int previousEnd;

    private JaasSyntax(String text) {
        this.text = text;
        token = TOKEN.matcher(text);
        token.find();
    }

    /** Throws the defect, with its line and without any text of the file. Returns if it finds none. */
    static void check(String text) throws IOException {
        new JaasSyntax(text).sections();
    }

    private void sections() throws IOException {
        var names = new HashSet<String>();
        while (!is("")) {
            if (!isText() && token.group(1).matches("\\p{Punct}+")) {
                throw unexpected("a section's name");
            }
            if (!names.add(token.group(1))) {
                throw unexpected("a section's name that is not used yet");
            }
            next();
            skip("{", "{ after the section's name");
            while (!is("}")) {
                module();
            }
            next();
            skip(";", "a semicolon after }");
        }
    }

    private void module() throws IOException {
        int before = previousEnd;
        if (!isText() && !is("")) {
            throw unexpected("a module's class name, or };");
        }
        next();
        if (is("") || is("{")) {
            throw expected("}; at the end of the section", before);
        }
        if (is("=")) {
            throw expected("a module's class name, or no semicolon between options", before);
        }
        if (!isFlag()) {
            String flags = "required, requisite, sufficient or optional after the module's class name";
            int moduleEnd = previousEnd;
            IOException misspelled = unexpected(flags);
            if (!isText()) {
                throw missing(flags);
            }
            next();
            throw is("=") ? expected(flags, moduleEnd) : misspelled;
        }
        next();
        while (!is(";")) {
            option();
        }
        next();
    }

    private void option() throws IOException {
        String semicolon = "a semicolon after the last option";
        int before = previousEnd;
        if (is("}") || is("")) {
            throw missing(semicolon);
        }
        if (!isText()) {
            throw unexpected(
                    token.start(1) == before && text.charAt(before - 1) != '"'
                            ? "double quotes around the value"
                            : "an option's name or a semicolon");
        }
        next();
        if (isFlag() || is("{")) {
            throw expected(semicolon, before); // the word was the next module or section
        }
        skip("=", "= after an option's name");
        if (!isText()) {
            String value = "a value in double quotes";
            throw is(";") || is("}") || is("") ? missing(value) : unexpected(value);
        }
        if (PROPERTY.matcher(token.group(1)).results().anyMatch(name -> System.getProperty(name.group(1)) == null)) {
            throw unexpected("a system property that is set in ${...}");
        }
        next();
    }

    private void skip(String symbol, String description) throws IOException {
        if (!is(symbol)) {
            throw missing(description);
        }
        next();
    }

    private void next() {
        if (!is("")) {
            previousEnd = token.end();
            token.find();
        }
    }

    /** The end of the file is the empty token. */
    private boolean is(String symbol) {
        return token.group(1).equals(symbol);
    }

    private boolean isText() {
        return token.group("text") != null;
    }

    private boolean isFlag() {
        return FLAG.matcher(token.group(1)).matches();
    }

    /** What is missing belongs behind the previous token, which may be many lines above the present one. */
    private IOException missing(String what) {
        return is("#") || is("/*") || is("\"") ? unexpected(what) : expected(what, previousEnd);
    }

    private IOException unexpected(String what) {
        boolean inValue = what.contains("double quotes");
        return expected(
                switch (token.group(1)) {
                    case "\"" -> "a closing double quote";
                    case "/*" -> "*/ to end the comment";
                    case "#", "/" -> inValue ? what : "// or /* to start a comment";
                    default -> what;
                },
                token.start(1));
    }

    /** The defect may be anywhere from the offset to the present token, so the message names both lines. */
    private IOException expected(String what, int offset) {
        long first = line(offset);
        long last = is("") ? first : line(token.start(1));
        String where = first == last ? "in line " + first : "between line " + first + " and line " + last;
        return new IOException("it is malformed " + where + ": expected " + what);
    }

    private long line(int offset) {
        return 1 + text.chars().limit(offset).filter(c -> c == '\n').count();
    }
}
