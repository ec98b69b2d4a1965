package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.runtime.Quarkus;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.maven.artifact.versioning.ComparableVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * A version that a pom sets wins over that of the Quarkus platform, even after the platform has
 * moved past it. The server would then lack the platform's security fixes.
 */
@Tag("unit")
class PlatformVersionsTest {
  @Test
  void noLibraryIsOlderThanInThePlatform() throws Exception {
    Path core = Path.of(Quarkus.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Map<Path, String> platform = platformVersions(core.getParent());

    Set<String> compared = new TreeSet<>();
    Set<String> older = new TreeSet<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      // In a Maven repository, a jar is in GROUP/ARTIFACT/VERSION.
      Path folder = Path.of(entry).toAbsolutePath().getParent();
      String expected = platform.get(folder.getParent());
      if (expected != null) {
        String artifact = folder.getParent().getFileName().toString();
        String version = folder.getFileName().toString();
        compared.add(artifact);
        if (new ComparableVersion(version).compareTo(new ComparableVersion(expected)) < 0) {
          older.add(artifact + " is " + version + ", but the platform has " + expected);
        }
      }
    }

    assertTrue(
        compared.containsAll(List.of("netty-codec-http2", "bcprov-jdk18on")), "only " + compared);
    assertEquals(Set.of(), older, "delete these overrides from the poms");
  }

  /**
   * The versions of the jars in the platform's BOM, by each artifact's folder in the local
   * repository.
   */
  private static Map<Path, String> platformVersions(Path coreFolder) throws Exception {
    Path quarkus = coreFolder.getParent().getParent();
    Path repository = quarkus.getParent().getParent();
    String version = coreFolder.getFileName().toString();
    Path bom = quarkus.resolve("quarkus-bom/" + version + "/quarkus-bom-" + version + ".pom");
    NodeList dependencies =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(bom.toFile())
            .getElementsByTagName("dependency");
    Map<Path, String> versions = new HashMap<>();
    for (int i = 0, count = dependencies.getLength(); i < count; i++) {
      Element dependency = (Element) dependencies.item(i);
      NodeList type = dependency.getElementsByTagName("type");
      if (type.getLength() == 0 || type.item(0).getTextContent().equals("jar")) {
        Path group = repository.resolve(text(dependency, "groupId").replace('.', '/'));
        versions.put(group.resolve(text(dependency, "artifactId")), text(dependency, "version"));
      }
    }
    return versions;
  }

  private static String text(Element parent, String name) {
    return parent.getElementsByTagName(name).item(0).getTextContent();
  }
}
