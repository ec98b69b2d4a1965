import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Writes THIRD-PARTY.txt for a class path: each library, the license and notice files in its jar,
 * and the standard text of each license that its pom declares. The standard texts come from the
 * SPDX license list in cyclonedx-core-java, so the build downloads nothing but Maven artifacts.
 */
final class CollectLicenses {
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(META-INF/(licenses?/)?)?[^/]*(licen[sc]e|notice|copying)[^/]*");

  /** The SPDX identifier for each pattern of the license names in poms. */
  private static final Map<String, String> IDENTIFIERS =
      new TreeMap<>(
          Map.of(
              ".*Apache.*2[.]0", "Apache-2.0",
              "BSD-2-Clause", "BSD-2-Clause",
              "BSD-3-Clause|Go License|EDL 1.0|Eclipse Distribution License.*", "BSD-3-Clause",
              ".*CC0.*", "CC0-1.0",
              "(EPL|Eclipse Public License).*1[.]0", "EPL-1.0",
              "(EPL|Eclipse Public License).*2[.]0", "EPL-2.0",
              "(The )?MIT( [Ll]icense)?", "MIT",
              "MIT-0", "MIT-0",
              "MPL.2[.]0", "MPL-2.0"));

  /** These licenses require the library's own copyright notice. */
  private static final Set<String> WITH_COPYRIGHT = Set.of("BSD-2-Clause", "BSD-3-Clause", "MIT");

  /** By group ID, for the libraries under such a license whose jars have no license file. */
  private static final Map<String, String> COPYRIGHTS =
      Map.of(
          "com.google.protobuf", "Copyright 2008 Google Inc. All rights reserved.",
          "com.google.re2j", "Copyright (c) 2009 The Go Authors. All rights reserved.",
          "org.codehaus.mojo", "Copyright (c) 2009 codehaus.org.",
          "org.crac", "Copyright 2017-2023 Azul Systems, Inc.",
          "org.ow2.asm", "Copyright (c) 2000-2011 INRIA, France Telecom. All rights reserved.");

  private record Library(String group, String coordinates, Path jar, Element pom) {}

  /** Maven can chain several local repositories, and a parent pom can be in any of them. */
  private final Set<Path> repositories = new LinkedHashSet<>();

  /** The number of each distinct text. */
  private final Map<String, Integer> texts = new LinkedHashMap<>();

  private CollectLicenses() {}

  /**
   * Takes the file to write, a file with one class path entry on each line, the local repository, a
   * pattern of the {@code GROUP:ARTIFACT} names that are not shipped, and a file with the preface.
   */
  public static void main(String[] arguments) throws Exception {
    CollectLicenses collector = new CollectLicenses();
    collector.repositories.add(Path.of(arguments[2]));
    Map<String, Library> libraries = new TreeMap<>();
    for (String entry : Files.readAllLines(Path.of(arguments[1]))) {
      Path jar = Path.of(entry);
      if (entry.endsWith(".jar") && !jar.getFileName().toString().startsWith("holdfast-")) {
        Library library = collector.library(jar);
        if (!library.coordinates().matches("(" + arguments[3] + "):.*")) {
          libraries.put(library.coordinates(), library);
        }
      }
    }
    String text =
        Files.readString(Path.of(arguments[4])).strip() + "\n\n" + collector.render(libraries);
    Path output = Path.of(arguments[0]);
    // An unchanged file keeps its time, so that the jar is not rebuilt.
    if (!Files.exists(output) || !Files.readString(output).equals(text)) {
      Files.createDirectories(output.getParent());
      Files.writeString(output, text);
    }
  }

  private Library library(Path jar) throws Exception {
    String version = jar.getParent().getFileName().toString();
    Path directory = jar.getParent().getParent();
    String artifact = directory.getFileName().toString();
    Element pom = parse(jar.resolveSibling(artifact + "-" + version + ".pom"));
    String group = text(pom, "groupId");
    if (group.isEmpty()) {
      group = text(children(pom, "parent").get(0), "groupId");
    }
    repositories.add(
        directory.resolve("../".repeat(group.split("[.]", -1).length + 1)).normalize());
    return new Library(group, group + ":" + artifact + ":" + version, jar, pom);
  }

  private String render(Map<String, Library> libraries) throws Exception {
    StringBuilder out = new StringBuilder();
    out.append("The source code of each library is in Maven Central, under these coordinates.\n");
    out.append("The numbers refer to the license texts and notices after the list.\n\n");
    for (Library library : libraries.values()) {
      List<String> licenses = declaredLicenses(library.pom());
      Set<Integer> numbers = new LinkedHashSet<>();
      for (String text : textsOf(library, licenses)) {
        String normalized = text.replace("\r\n", "\n").stripTrailing();
        texts.putIfAbsent(normalized, texts.size() + 1);
        numbers.add(texts.get(normalized));
      }
      out.append(library.coordinates() + "\n    " + String.join("; ", licenses));
      out.append(" " + numbers + "\n");
    }
    texts.forEach(
        (text, number) ->
            out.append("\n[" + number + "] " + "=".repeat(72) + "\n\n" + text + "\n"));
    return out.toString();
  }

  private static List<String> textsOf(Library library, List<String> licenses) throws IOException {
    List<String> found = new ArrayList<>();
    boolean hasLicenseFile = false;
    try (ZipFile jar = new ZipFile(library.jar().toFile())) {
      for (ZipEntry entry : jar.stream().toList()) {
        String name = entry.getName();
        if (LEGAL_FILE.matcher(name).matches() && !name.endsWith(".class")) {
          found.add(new String(jar.getInputStream(entry).readAllBytes(), UTF_8));
          hasLicenseFile |= name.matches("(?i)(META-INF/)?licen[sc]e([.]\\w+)?");
        }
      }
    }
    List<String> identifiers =
        IDENTIFIERS.entrySet().stream()
            .filter(known -> licenses.stream().anyMatch(name -> name.matches(known.getKey())))
            .map(Map.Entry::getValue)
            .toList();
    if (identifiers.isEmpty() && !hasLicenseFile) {
      throw missing(library, "license text for " + licenses, "IDENTIFIERS");
    }
    for (String identifier : identifiers) {
      if (!WITH_COPYRIGHT.contains(identifier)) {
        found.add(standardText(identifier));
      } else if (!hasLicenseFile) {
        String copyright = COPYRIGHTS.get(library.group());
        if (copyright == null) {
          throw missing(library, "copyright notice", "COPYRIGHTS");
        }
        found.add(standardText(identifier).replaceFirst("Copyright \\(c\\) <year>.*", copyright));
      }
    }
    // Its pom names only the license of the Java binding, and not that of the native code.
    if (library.coordinates().startsWith("com.aayushatharva.brotli4j:native-")) {
      found.add(
          standardText("MIT")
              .replaceFirst(
                  "Copyright \\(c\\) <year>.*",
                  "Copyright (c) 2009, 2010, 2013-2016 by the Brotli Authors."));
    }
    return found;
  }

  private static IllegalStateException missing(Library library, String what, String table) {
    return new IllegalStateException(
        library.coordinates()
            + " has no "
            + what
            + "; add it to "
            + table
            + " in src/main/packaging/licenses/CollectLicenses.java");
  }

  private static String standardText(String identifier) throws IOException {
    try (InputStream in =
        ClassLoader.getSystemResourceAsStream("licenses/" + identifier + ".txt")) {
      if (in == null) {
        throw new IOException("cyclonedx-core-java has no text for " + identifier);
      }
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** A pom without licenses inherits those of its parent. */
  private List<String> declaredLicenses(Element pom) throws Exception {
    List<String> names =
        children(pom, "licenses").stream()
            .flatMap(licenses -> children(licenses, "license").stream())
            .map(license -> text(license, "name"))
            .toList();
    if (!names.isEmpty() || children(pom, "parent").isEmpty()) {
      return names;
    }
    Element parent = children(pom, "parent").get(0);
    String artifact = text(parent, "artifactId");
    String version = text(parent, "version");
    String path =
        String.join(
            "/",
            text(parent, "groupId").replace('.', '/'),
            artifact,
            version,
            artifact + "-" + version + ".pom");
    for (Path repository : repositories) {
      if (Files.exists(repository.resolve(path))) {
        return declaredLicenses(parse(repository.resolve(path)));
      }
    }
    throw new IOException(path + " is in none of " + repositories);
  }

  private static Element parse(Path pom) throws Exception {
    DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
    factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
    return factory.newDocumentBuilder().parse(pom.toFile()).getDocumentElement();
  }

  private static List<Element> children(Element parent, String name) {
    List<Element> found = new ArrayList<>();
    for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element element && element.getTagName().equals(name)) {
        found.add(element);
      }
    }
    return found;
  }

  private static String text(Element parent, String name) {
    List<Element> found = children(parent, name);
    return found.isEmpty() ? "" : found.get(0).getTextContent().strip();
  }
}
