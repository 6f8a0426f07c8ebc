package dev.quorate.charts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links in the repository's Markdown files, and the pages and sections that its files cite. */
class DocLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Set<String> SKIPPED_DIRECTORIES = Set.of("target", "node_modules", ".git", ".idea", "logs");

    private static final Pattern FENCED_CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern INLINE_CODE = Pattern.compile("`[^`]*`");
    /** The target of an inline link, an image or a link definition. */
    private static final Pattern LINK = Pattern.compile("(?m)(?:\\]\\(|^\\[[^]\\n]+\\]: +)([^)\\s]+)");

    private static final Pattern ABSOLUTE_URL = Pattern.compile("[a-z]+:.*");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
    /** A path from the repository's root to a page. The lookbehind excludes URLs of other projects' pages. */
    private static final Pattern CITATION = Pattern.compile("(?<!\\w/)\\bdocs/[\\w/.-]+\\.md(?:#[\\w-]+)?");

    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern RUNBOOK = Pattern.compile("runbook (Quorate\\w+)");
    /** A quoted heading in a Java string, and where the message says that it is. */
    private static final Pattern SECTION =
            Pattern.compile("\\\\\"([^\"]+)\\\\\" in (?:the manual|(docs/[\\w/-]+\\.md))");

    @Test
    void relativeLinksAndAnchorsResolve() throws IOException {
        var pages = files(ROOT).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
        assertThat(pages).contains(ROOT.resolve("README.md"));
        var broken = new ArrayList<String>();
        for (var page : pages) {
            brokenLinks(page).forEach(link -> broken.add(ROOT.relativize(page) + ": " + link));
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void citedPagesExist() throws IOException {
        var cited = new ArrayList<String>();
        var missing = new ArrayList<String>();
        for (var file : files(ROOT)) {
            // Unlike readString, this decoding accepts binary files.
            var citations = CITATION.matcher(new String(Files.readAllBytes(file), UTF_8));
            while (citations.find()) {
                cited.add(citations.group());
                if (!resolves(ROOT.resolve("README.md"), citations.group())) {
                    missing.add(ROOT.relativize(file) + ": " + citations.group());
                }
            }
        }
        assertThat(cited).isNotEmpty();
        assertThat(missing).isEmpty();
    }

    @Test
    void sectionsThatMessagesNameExist() throws IOException {
        var manual = new HashSet<String>();
        for (var page : files(ROOT.resolve("docs"))) {
            if (page.toString().endsWith(".md")) {
                anchors(page).forEach(anchor -> manual.addAll(List.of(anchor, ROOT.relativize(page) + "#" + anchor)));
            }
        }
        var cited = new ArrayList<String>();
        for (var file : files(ROOT)) {
            if (file.toString().matches(".*/src/main/.*\\.java")) {
                var source = CONCATENATION.matcher(Files.readString(file)).replaceAll("");
                for (var name : RUNBOOK.matcher(source).results().toList()) {
                    cited.add("docs/operate/runbooks.md#" + slug(name.group(1)));
                }
                for (var name : SECTION.matcher(source).results().toList()) {
                    cited.add((name.group(2) == null ? "" : name.group(2) + "#") + slug(name.group(1)));
                }
            }
        }
        assertThat(cited).contains("docs/operate/runbooks.md#quoratetreesdiffer", "replace-a-lost-secret");
        assertThat(cited).filteredOn(section -> !manual.contains(section)).isEmpty();
    }

    @Test
    void missingFilesAndAnchorsAreReported(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("other.md"), "# Notes on `spec`, again\n## Twice\n## Twice\n");
        var page = Files.writeString(folder.resolve("page.md"), """
                # Title
                [a](#title) [b](other.md#notes-on-spec-again) [c](other.md#twice-1) [d](https://example.com/x)
                [e](gone.md) [f](other.md#gone) [g](#comment) `[h](code.md)`
                ```sh
                # comment
                [i](code.md)
                ```
                [j]: definition.md
                """);
        assertThat(brokenLinks(page)).containsExactly("gone.md", "other.md#gone", "#comment", "definition.md");
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        var broken = new ArrayList<String>();
        var links = LINK.matcher(INLINE_CODE.matcher(prose(page)).replaceAll(""));
        while (links.find()) {
            var link = links.group(1);
            if (!ABSOLUTE_URL.matcher(link).matches() && !resolves(page, link)) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static boolean resolves(Path page, String link) throws IOException {
        var pathAndAnchor = link.split("#", 2);
        var target = pathAndAnchor[0].isEmpty() ? page : page.resolveSibling(pathAndAnchor[0]);
        return pathAndAnchor.length == 1
                ? Files.exists(target)
                : Files.isRegularFile(target) && anchors(target).contains(pathAndAnchor[1]);
    }

    /** Returns the anchors that GitHub derives from the headings. Repeated headings get a numbered suffix. */
    private static Set<String> anchors(Path page) throws IOException {
        var anchors = new HashSet<String>();
        var headings = HEADING.matcher(prose(page));
        while (headings.find()) {
            var slug = slug(headings.group(1));
            var anchor = slug;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = slug + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String slug(String heading) {
        return heading.strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    private static String prose(Path page) throws IOException {
        return FENCED_CODE.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<Path> files(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        try (var children = Files.newDirectoryStream(directory)) {
            for (var child : children) {
                if (Files.isRegularFile(child)) {
                    files.add(child);
                } else if (Files.isDirectory(child)
                        && !SKIPPED_DIRECTORIES.contains(child.getFileName().toString())) {
                    files.addAll(files(child));
                }
            }
        }
        return files;
    }
}
