package io.holdfast.server;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** docs/internals/architecture.md matches the poms and the registered features. */
@Tag("unit")
class ModuleDiagramTest {
  private static final String PAGE = "../../docs/internals/architecture.md";
  private static final String ADAPTERS = "config-source/adapters";
  private static final String DEPENDENCIES =
      "/*/*[name()='dependencies']/*[not(*[name()='scope']='test')]/*[name()='artifactId']";

  static Set<String> features() throws IOException {
    return Set.copyOf(packagesIn("Features"));
  }

  /** Returns the first column of the table in a section of the page. */
  static List<String> packagesIn(String section) throws IOException {
    String page = Files.readString(Path.of(PAGE));
    int begin = page.indexOf("\n## " + section + "\n");
    return Pattern.compile("(?m)^\\| `(\\w+)` \\|")
        .matcher(page.substring(begin, page.indexOf("\n## ", begin + 1)))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  @Test
  void theArrowsAreTheDependenciesOfThePoms() throws Exception {
    for (String module : inPom(".", "/*/*[name()='modules']/*")) {
      if (!module.matches(ADAPTERS + "|integration-tests|src/.*|.*/quarkus/application")) {
        String name = inPom(module, "/*/*[name()='artifactId']").iterator().next();
        assertEquals(namesInDiagram(name + " --> (.*)"), ownDependenciesOf(module), module);
      }
    }
  }

  @Test
  void theAdaptersShareOneArrowAndDoNotDependOnEachOther() throws Exception {
    Set<String> used = new HashSet<>();
    for (String module : inPom(ADAPTERS, "/*/*[name()='modules']/*")) {
      used.addAll(ownDependenciesOf(ADAPTERS + "/" + module));
    }
    used.remove("adapter-common");
    assertEquals(namesInDiagram("adapters --> (.*)"), used);
  }

  private static Set<String> ownDependenciesOf(String module) throws XPathExpressionException {
    return inPom(module, DEPENDENCIES + "[starts-with(., 'holdfast-')]");
  }

  @Test
  void raftNeedsNoLibrary() throws Exception {
    assertEquals(Set.of("common"), inPom("server/raft", DEPENDENCIES));
    assertEquals(Set.of(), inPom("server/common", DEPENDENCIES));
  }

  @Test
  void theFeaturesAreThoseThatAreRegistered() throws IOException {
    assertEquals(
        features(),
        namesIn(
            "src/main/resources/META-INF/services/io.holdfast.server.member.ServerFeature",
            "io\\.holdfast\\.server\\.(\\w+)\\."));
  }

  private static Set<String> namesInDiagram(String line) throws IOException {
    return namesIn(PAGE, " +" + line);
  }

  private static Set<String> namesIn(String file, String line) throws IOException {
    return Pattern.compile("(?m)^" + line)
        .matcher(Files.readString(Path.of(file)))
        .results()
        .flatMap(found -> Pattern.compile(" & ").splitAsStream(found.group(1)))
        .collect(toSet());
  }

  private static Set<String> inPom(String module, String path) throws XPathExpressionException {
    InputSource pom = new InputSource(Path.of("../..", module, "pom.xml").toUri().toString());
    Set<String> names = new HashSet<>();
    XPathFactory.newDefaultInstance()
        .newXPath()
        .evaluateExpression(path, pom, XPathNodes.class)
        .forEach(node -> names.add(node.getTextContent().replace("holdfast-", "")));
    return names;
  }
}
