package io.holdfast.releases;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;

/**
 * What each library brings onto the compile class path of an application. Maven itself resolves
 * that, for a project that imports the BOM and depends on the library alone: within this build it
 * would see neither the reduced poms nor the versions that applications get.
 */
final class ClassPaths {
  /** No repository has this version, so nothing that was installed earlier is found instead. */
  private static final String VERSION = "0-under-test";

  private static final String DESCRIPTORS =
      "META-INF/(services/.+|beans.xml|microprofile-config.properties|quarkus-extension.*|spring[.-].+|spring/.+)";
  private static final String TREE = "tree.txt";
  private static final String PROJECT =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>example</groupId>
        <artifactId>%s</artifactId>
        <version>1</version>
        %s
      </project>
      """;
  private static final String DEPENDENCY =
      """
      <dependencyManagement><dependencies><dependency>
        <groupId>io.holdfast</groupId><artifactId>holdfast-bom</artifactId>
        <version>%s</version><type>pom</type><scope>import</scope>
      </dependency></dependencies></dependencyManagement>
      <dependencies><dependency>
        <groupId>io.holdfast</groupId><artifactId>%s</artifactId><type>%s</type>
      </dependency></dependencies>
      """;

  private ClassPaths() {}

  static Facts of(Build build, Path directory) throws IOException {
    Path repository = directory.resolve("repository");
    publish(build, "holdfast-parent", build.root().resolve("pom.xml"), repository);
    publish(build, "holdfast-bom", build.root().resolve("config-source/bom/pom.xml"), repository);
    for (Artifact artifact : Artifact.values()) {
      publish(build, artifact.id(), build.pom(artifact), repository);
    }
    resolve(writeApplications(directory), repository);
    Facts facts = new Facts();
    for (Artifact library : Artifact.LIBRARIES) {
      Path tree = directory.resolve(library.id()).resolve(TREE);
      facts.put("compile class path of " + library.id(), Facts.setOf(compileScope(tree)));
      for (String suffix : library.jarSuffixes()) {
        facts.put(library.id() + suffix + ".jar", describe(build.jar(library, suffix)));
      }
    }
    return facts;
  }

  private static void publish(Build build, String id, Path pom, Path repository)
      throws IOException {
    Path folder = Files.createDirectories(repository.resolve("io/holdfast/" + id + "/" + VERSION));
    Files.writeString(
        folder.resolve(id + "-" + VERSION + ".pom"),
        Files.readString(pom).replace(">" + build.version() + "<", ">" + VERSION + "<"));
  }

  private static Path writeApplications(Path directory) throws IOException {
    StringBuilder modules = new StringBuilder();
    for (Artifact library : Artifact.LIBRARIES) {
      String dependency =
          DEPENDENCY.formatted(VERSION, library.id(), library.hasJar() ? "jar" : "pom");
      Files.writeString(
          Files.createDirectories(directory.resolve(library.id())).resolve("pom.xml"),
          PROJECT.formatted("uses-" + library.id(), dependency));
      modules.append("<module>").append(library.id()).append("</module>");
    }
    return Files.writeString(
        directory.resolve("pom.xml"),
        PROJECT.formatted("all", "<packaging>pom</packaging><modules>" + modules + "</modules>"));
  }

  /** The poms are in a read-only tail of the local repository, so nothing is installed. */
  private static void resolve(Path pom, Path repository) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(Build.current().root().resolve("mvnw").toString(), "-B", "-q"));
    command.addAll(List.of("-f", pom.toString(), "-DoutputFile=" + TREE));
    command.add("-Dmaven.repo.local=" + System.getProperty("holdfast.maven.repository"));
    command.add("-Dmaven.repo.local.tail=" + repository);
    command.add(
        "org.apache.maven.plugins:maven-dependency-plugin:"
            + System.getProperty("holdfast.dependency-plugin.version")
            + ":tree");
    Programs.Outcome outcome =
        Programs.run(
            command,
            Map.of(
                "MAVEN_OPTS",
                System.getenv().getOrDefault("MAVEN_OPTS", "") + " -XX:TieredStopAtLevel=1"),
            Duration.ofMinutes(10));
    if (outcome.exitCode() != 0) {
      throw new IllegalStateException(
          "an application cannot resolve the libraries:\n" + outcome.out() + outcome.err());
    }
  }

  /** Without versions, which may be raised. */
  private static Set<String> compileScope(Path tree) throws IOException {
    Set<String> artifacts = new TreeSet<>();
    for (String line : Files.readAllLines(tree)) {
      if (line.endsWith(":compile")) {
        String[] coordinates = line.substring(line.lastIndexOf(' ') + 1).split(":", -1);
        artifacts.add(coordinates[0] + ":" + coordinates[1]);
      }
    }
    return artifacts;
  }

  /** By what a module path or a runtime finds the library. */
  private static ObjectNode describe(Path path) throws IOException {
    try (JarFile jar = new JarFile(path.toFile())) {
      ObjectNode description = Facts.object();
      String module = jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name");
      if (module != null) {
        description.put("module", module);
      }
      List<String> descriptors =
          jar.stream()
              .map(ZipEntry::getName)
              .filter(name -> name.matches(DESCRIPTORS))
              .filter(name -> !name.contains(".shaded."))
              .sorted()
              .toList();
      return description.set("descriptors", Facts.setOf(descriptors));
    }
  }
}
