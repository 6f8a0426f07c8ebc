package dev.quorate.e2e.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/** Reads the XML report that both JUnit and pytest write. */
final class JUnitReport {
    private JUnitReport() {}

    static List<TestResult> read(TestClass testClass, Path file) throws IOException {
        var results = new LinkedHashMap<String, TestResult>();
        for (var test : elements(parse(file), "testcase")) {
            var problems = new ArrayList<String>();
            for (var tag : List.of("failure", "error", "skipped")) {
                for (var problem : elements(test, tag)) {
                    problems.add((problem.getAttribute("message") + "\n" + problem.getTextContent()).strip());
                }
            }
            var result = new TestResult(name(testClass, test), problems.isEmpty(), String.join("\n", problems));
            // pytest lists a test again if its teardown fails too.
            results.merge(result.name(), result, (first, second) -> first.passed() ? second : first);
        }
        return List.copyOf(results.values());
    }

    /** Drops Java's parameter types, and keeps the name of a class within a Python module. */
    private static String name(TestClass testClass, Element test) {
        var owner = test.getAttribute("classname");
        var module = testClass.fullName() + ".";
        var inner = owner.startsWith(module) ? owner.substring(module.length()) + "." : "";
        return testClass.simpleName() + "#" + inner + test.getAttribute("name").replaceFirst("[({].*[)}]", "");
    }

    private static Element parse(Path file) throws IOException {
        try {
            return DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("Cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    private static List<Element> elements(Element parent, String tag) {
        var nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }
}
