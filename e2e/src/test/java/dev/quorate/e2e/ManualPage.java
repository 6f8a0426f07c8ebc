package dev.quorate.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads examples from the manual, so that tests run what readers copy. */
public final class ManualPage {
    private ManualPage() {}

    /** Returns the code blocks in this language that follow a heading. */
    public static List<String> blocks(String page, String heading, String language) throws IOException {
        String text = Files.readString(Path.of("..", "docs", page));
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(text.substring(text.indexOf("# " + heading + "\n")))
                .results()
                .map(block -> block.group(1).stripIndent())
                .toList();
    }

    /** Returns the lines of the shell blocks that follow a heading. */
    public static List<String> commands(String page, String heading) throws IOException {
        return blocks(page, heading, "sh").stream().flatMap(String::lines).toList();
    }
}
