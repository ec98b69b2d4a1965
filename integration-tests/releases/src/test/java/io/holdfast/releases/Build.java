package io.holdfast.releases;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A source tree in which {@code mvnw package} has run: this one, or that of a release. */
record Build(Path root) {
  private static final Pattern VERSION = Pattern.compile("<version>([^<]+)</version>");
  private static final String CLIENT_JAR = "io/holdfast/server/app/ClientJar";
  private static final Map<Path, Path> CLIENT_JARS = new HashMap<>();

  static Build current() {
    return new Build(
        Path.of(System.getProperty("holdfast.root", "../..")).toAbsolutePath().normalize());
  }

  /** The directory of this module, which holds the scenarios and the records. */
  static Path module() {
    return current().root().resolve("integration-tests/releases");
  }

  static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** These jars, followed by the class path of the tests. */
  static String classPathWith(List<Path> jars) {
    return join(jars) + File.pathSeparator + System.getProperty("java.class.path");
  }

  /** These jars and the test classes, whose libraries could hide that one is missing. */
  static String classPathWithoutLibraries(List<Path> jars) {
    return join(jars) + File.pathSeparator + module().resolve("target/test-classes");
  }

  private static String join(List<Path> jars) {
    return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /** Loads these jars; what the tests have themselves, such as picocli, is shared with them. */
  static URLClassLoader loader(List<Path> jars) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars) {
      urls.add(jar.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), Build.class.getClassLoader());
  }

  Path launcher() {
    return root.resolve("holdfast");
  }

  String version() throws IOException {
    Matcher first = VERSION.matcher(Files.readString(root.resolve("pom.xml")));
    if (!first.find()) {
      throw new IllegalStateException("no version in " + root.resolve("pom.xml"));
    }
    return first.group(1);
  }

  Path jar(Artifact artifact) throws IOException {
    return jar(artifact, "");
  }

  /**
   * @param suffix {@code -all} for the jar that includes the dependencies, otherwise empty
   */
  Path jar(Artifact artifact, String suffix) throws IOException {
    String name = artifact.id() + "-" + version() + suffix + ".jar";
    Path jar = root.resolve(artifact.module()).resolve("target").resolve(name);
    if (!Files.exists(jar)) {
      throw new IllegalStateException(jar + " is missing; build it with ./mvnw package");
    }
    return jar;
  }

  /** The pom that is published, which for a shaded jar is not the one in the sources. */
  Path pom(Artifact artifact) {
    Path module = root.resolve(artifact.module());
    Path reduced = module.resolve("target/reduced-pom.xml");
    return Files.exists(reduced) ? reduced : module.resolve("pom.xml");
  }

  /** The class path of the client commands: the client jar. */
  List<Path> clientJars() throws IOException {
    synchronized (CLIENT_JARS) {
      if (!CLIENT_JARS.containsKey(root)) {
        // The test classes run at the same time, each in its own JVM.
        Path jar =
            root.resolve("server/app/target/releases-" + ProcessHandle.current().pid() + ".jar");
        jar.toFile().deleteOnExit();
        Process merge =
            new ProcessBuilder(java(), "-cp", join(serverJars()), CLIENT_JAR, jar.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(merge.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (merge.onExit().join().exitValue() != 0) {
          throw new IllegalStateException("cannot create " + jar + ":\n" + output);
        }
        CLIENT_JARS.put(root, jar);
      }
      return List.of(CLIENT_JARS.get(root));
    }
  }

  /** The class path of the server, in the launcher's order. */
  List<Path> serverJars() throws IOException {
    List<Path> jars = new ArrayList<>();
    for (String folder : List.of("quarkus", "app", "lib/boot", "lib/main")) {
      try (Stream<Path> files =
          Files.list(root.resolve("server/app/target/quarkus-app/" + folder))) {
        files.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(jars::add);
      }
    }
    return jars;
  }
}
