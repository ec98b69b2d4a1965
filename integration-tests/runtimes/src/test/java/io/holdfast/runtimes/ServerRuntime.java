package io.holdfast.runtimes;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Jakarta EE servers, as their makers package them, and how each is started with one application.
 */
enum ServerRuntime {
  LIBERTY("Open Liberty") {
    @Override
    List<String> command(Path home, Path own, int port, List<String> options) throws IOException {
      Path server = Files.createDirectories(own.resolve("servers/ways"));
      Files.createDirectories(server.resolve("apps"));
      Files.copy(WAR, server.resolve("apps/ways.war"), StandardCopyOption.REPLACE_EXISTING);
      Files.write(server.resolve("jvm.options"), options);
      Files.writeString(
          server.resolve("server.xml"),
          """
          <server>
            <featureManager>
              <feature>cdi-4.0</feature>
              <feature>mpConfig-3.1</feature>
              <feature>restfulWS-3.1</feature>
            </featureManager>
            <applicationMonitor updateTrigger="polled"/>
            <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="%d" httpsPort="-1"/>
            <webApplication location="ways.war" contextRoot="/"/>
          </server>
          """
              .formatted(port));
      return List.of(home.resolve("wlp/bin/server").toString(), "run", "ways");
    }

    @Override
    Map<String, String> environment(Path own, List<String> options) {
      return Map.of("WLP_USER_DIR", own.toString());
    }

    @Override
    Optional<Path> deployed(Path own) {
      return Optional.of(own.resolve("servers/ways/apps/ways.war"));
    }
  },
  WILDFLY("WildFly") {
    @Override
    List<String> command(Path home, Path own, int port, List<String> options) throws IOException {
      Path server = home.resolve("wildfly-39.0.1.Final");
      copy(server.resolve("standalone/configuration"), own.resolve("configuration"));
      Files.createDirectories(own.resolve("deployments"));
      // By this name it stands at the top.
      Files.copy(WAR, own.resolve("deployments/ROOT.war"), StandardCopyOption.REPLACE_EXISTING);
      return List.of(
          server.resolve("bin/standalone.sh").toString(),
          "-c",
          "standalone-microprofile.xml",
          "-b",
          "127.0.0.1",
          "-bmanagement",
          "127.0.0.1",
          "-Djboss.server.base.dir=" + own,
          "-Djboss.http.port=" + port,
          "-Djboss.https.port=" + (port + 1),
          "-Djboss.management.http.port=" + (port + 2));
    }

    @Override
    Map<String, String> environment(Path own, List<String> options) {
      return Map.of("JAVA_OPTS", String.join(" ", options) + " -Djava.net.preferIPv4Stack=true");
    }

    @Override
    Optional<Path> deployed(Path own) {
      return Optional.of(own.resolve("deployments/ROOT.war"));
    }
  },
  HELIDON("Helidon MP") {
    @Override
    List<String> command(Path home, Path own, int port, List<String> options) {
      List<Path> classPath =
          List.of(
              TARGET.resolve("classes"), TARGET.resolve("ways/WEB-INF/lib/*"), home.resolve("*"));
      return Stream.of(
              List.of(JavaHome.ofAtLeast(21).orElseThrow().resolve("bin/java").toString()),
              options,
              List.of("-Dserver.host=127.0.0.1", "-Dserver.port=" + port, "-cp"),
              List.of(
                  classPath.stream()
                      .map(Path::toString)
                      .collect(Collectors.joining(File.pathSeparator))),
              List.of("io.helidon.microprofile.cdi.Main"))
          .flatMap(List::stream)
          .toList();
    }

    @Override
    void requireJava() {
      JavaHome.require(21, title());
    }
  },
  PAYARA("Payara Micro") {
    @Override
    List<String> command(Path home, Path own, int port, List<String> options) throws IOException {
      Path listener = own.resolve("listener.txt");
      Files.writeString(
          listener,
          "set configs.config.server-config.network-config.network-listeners.network-listener"
              + ".http-listener.address=127.0.0.1\n");
      return Stream.of(
              List.of(Path.of(System.getProperty("java.home"), "bin/java").toString()),
              options,
              List.of("-jar", home.resolve("payara-micro.jar").toString(), "--nohazelcast"),
              List.of("--prebootcommandfile", listener.toString()),
              // In one that it knows, it would deploy the application twice.
              List.of("--rootDir", Files.createTempDirectory(own, "root").toString()),
              List.of("--deploy", WAR.toString(), "--contextroot", "/", "--port", "" + port))
          .flatMap(List::stream)
          .toList();
    }
  };

  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path WAR = TARGET.resolve("ways.war");

  private final String title;

  ServerRuntime(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Where it is unpacked. */
  Path home() {
    return TARGET.resolve(name().toLowerCase(Locale.ROOT));
  }

  /** Skips the test if it needs a Java that is not there. */
  void requireJava() {}

  boolean isUnpacked() {
    return Files.isDirectory(home());
  }

  /**
   * Prepares a folder of its own and says how the server is started.
   *
   * @param options of its JVM
   */
  abstract List<String> command(Path home, Path own, int port, List<String> options)
      throws IOException;

  /** What its scripts expect in the environment. */
  Map<String, String> environment(Path own, List<String> options) {
    return Map.of();
  }

  /**
   * The file whose replacement deploys the application anew, where a running server can do that.
   */
  Optional<Path> deployed(Path own) {
    return Optional.empty();
  }

  /** Deploys the application anew; false where only a new server does that. */
  boolean redeploy(Path own) throws IOException {
    Optional<Path> file = deployed(own);
    if (file.isPresent()) {
      Files.copy(WAR, file.get(), StandardCopyOption.REPLACE_EXISTING);
    }
    return file.isPresent();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path copy = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(copy);
        } else {
          Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }
}
