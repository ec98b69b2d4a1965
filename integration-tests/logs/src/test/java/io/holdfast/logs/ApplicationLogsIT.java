package io.holdfast.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.admin.Administration;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Encodings;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.JavaHomes;
import io.holdfast.harness.JavaProcess;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the packaged jars write to an application's log, with the root logger at its finest. */
@Tag("process")
class ApplicationLogsIT {
  private static final Map<String, String> FOLDERS =
      Map.of(
          "driver",
          "driver/core",
          "driver-cdi",
          "driver/cdi",
          "jdbc",
          "driver/jdbc",
          "config-source",
          "config-source/microprofile",
          "spring-boot-starter",
          "config-source/spring");

  /** The password and every value begin with it, so a truncated one is found too. */
  private static final String SECRET = "zqsecret";

  private static final String PASSWORD = SECRET + "-password";
  private static final Pattern TOKEN = Pattern.compile("\\b[A-Za-z]{16}\\.\\d+\\b");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  static final String GRPC =
      "holdfast-api|grpc|protobuf|guava|failureaccess|gson|okio|kotlin|perfmark";
  static final String WELD = "weld|jakarta|jboss|smallrye|microprofile|asm";
  static final String SPRING = "spring|commons-logging|micrometer|jspecify";
  private static final String LOG4J = "log4j-(api|core|jul)";

  @TempDir static Path directory;
  private static Cluster cluster;
  private static Connection root;
  private static String url;

  enum Client {
    PLAIN_DRIVER(Applications.Driver.class, GRPC, "driver"),
    PLAIN_DRIVER_ON_LOG4J(Applications.Driver.class, GRPC + "|" + LOG4J, "driver"),
    RELOCATED_DRIVER(Applications.Driver.class, "none", "driver-all"),
    JDBC(Applications.Jdbc.class, "none", "jdbc-all"),
    CONFIG_SOURCE_AND_CDI(Applications.Cdi.class, WELD, "config-source driver-cdi driver-all"),
    SPRING_ON_LOGBACK(
        Applications.Spring.class, SPRING + "|logback|slf4j-api|jul-to", "spring-boot-starter"),
    SPRING_ON_LOG4J(Applications.Spring.class, SPRING + "|" + LOG4J, "spring-boot-starter");

    private final Class<?> main;

    /** Matches the start of the names of the other jars that it needs. */
    private final String libraries;

    private final String ownJars;

    Client(Class<?> main, String libraries, String ownJars) {
      this.main = main;
      this.libraries = libraries;
      this.ownJars = ownJars;
    }

    String classPath() {
      return classPath(ownJars, libraries);
    }

    static String classPath(String ownJars, String libraries) {
      String wanted = "(test-classes|" + libraries + ").*";
      return Stream.concat(
              Stream.of(ownJars.split(" ", -1)).map(Client::packaged),
              Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                  .filter(entry -> new File(entry).getName().matches(wanted)))
          .collect(Collectors.joining(File.pathSeparator));
    }

    private static String packaged(String name) {
      String module = name.replace("-all", "");
      String version = System.getProperty("holdfast.version") + name.substring(module.length());
      return Flavor.launcher()
          .resolveSibling(
              "%s/target/holdfast-%s-%s.jar".formatted(FOLDERS.get(module), module, version))
          .toString();
    }
  }

  @BeforeAll
  static void startStore() throws IOException {
    Path password = Files.writeString(directory.resolve("password"), PASSWORD);
    cluster =
        Cluster.start(
            Flavor.HOLDFAST,
            1,
            directory,
            "--bcrypt-cost=4",
            "--initial-root-password-file=" + password);
    url =
        "etcd://root@%s?connectTimeout=60s&requestTimeout=60s&passwordFile=%s"
            .formatted(cluster.endpoints(), password);
    root = Drivers.connect(url);
    String login = "{\"name\":\"root\",\"password\":\"" + PASSWORD + "\"}";
    String response = cluster.member(0).post("/v3/auth/authenticate", login).orElseThrow();
    assertTrue(TOKEN.matcher(response).find(), "tokens have another format: " + response);
  }

  @AfterAll
  static void stopStore() {
    try (Cluster stopped = cluster) {
      root.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void withEveryLevelFromTheStart(Client client) throws Exception {
    assertNoSecretOrFrame(run(JavaProcess.OWN_JAVA, client, client.main, true));
  }

  @ParameterizedTest
  @EnumSource(names = {"PLAIN_DRIVER", "SPRING_ON_LOGBACK"})
  void withEveryLevelEnabledLater(Client client) throws Exception {
    assertNoSecretOrFrame(run(JavaProcess.OWN_JAVA, client, client.main, false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"from the start", "later"})
  void onQuarkus(String when) throws Exception {
    int port = Ports.free(1).get(0);
    List<String> options = settings();
    options.add("-Dquarkus.http.port=" + port);
    if (!when.equals("later")) {
      options.add("-Dquarkus.log.level=ALL");
    }
    newValue();
    try (JavaProcess application = JavaProcess.demo(directory, options)) {
      application.await("Listening on");
      root.put("config/demo/quarkus.log.level", "DEBUG");
      // The first change may arrive before the level is applied.
      for (int change = 0; change < 2; change++) {
        String value = newValue();
        Await.until(() -> greeting(port).contains(value), PATIENCE, application::log);
        revokeTokens();
      }
      String log = application.stop();
      assertTrue(log.contains(" DEBUG ["), log);
      assertNoSecretOrFrame(log);
    } finally {
      root.delete("config/demo/quarkus.log.level");
    }
  }

  @Test
  void onTheCommandLine() throws IOException {
    Path logging = loggingProperties(".level=ALL\nio.level=ALL\nio.grpc.level=ALL");
    // These commands use different transports.
    for (String words : List.of("put copy " + SECRET, "snapshot save " + directory + "/backup")) {
      List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString()));
      command.addAll(List.of(words.split(" ", 3)));
      command.addAll(List.of("--endpoints=" + cluster.endpoints(), "--user=root:" + PASSWORD));
      command.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
      String options =
          "-Djava.util.logging.manager=java.util.logging.LogManager"
              + " -Djava.util.logging.config.file="
              + logging;
      Programs.Outcome outcome =
          Programs.run(command, Map.of("HOLDFAST_BUILD", "never", "JAVA_OPTS", options), PATIENCE);
      assertEquals(0, outcome.exitCode(), outcome.err());
      assertTrue(outcome.err().contains("FINE"), outcome.err());
      assertNoSecretOrFrame(outcome.out() + outcome.err());
    }
  }

  @Test
  void theApplicationsOwnChannelStillLogsItsFrames() throws Exception {
    String user = Applications.OwnChannel.USER;
    Administration.of(root).users().add(user, user.toCharArray());
    String log =
        run(JavaProcess.OWN_JAVA, Client.PLAIN_DRIVER, Applications.OwnChannel.class, true);
    assertFalse(Encodings.linesWith(user, log).isEmpty());
    assertNoSecret(log);
  }

  @ParameterizedTest
  @EnumSource(names = {"RELOCATED_DRIVER", "JDBC", "CONFIG_SOURCE_AND_CDI", "SPRING_ON_LOGBACK"})
  void aNewJvmPrintsNoWarningAboutTheBundledLibraries(Client client) throws Exception {
    Optional<Path> java = JavaHomes.ofAtLeast(24);
    assumeTrue(java.isPresent(), "no Java 24 or later is installed beside this one");
    String log = run(java.get(), client, client.main, false);
    assertEquals(List.of(), log.lines().filter(line -> line.startsWith("WARNING:")).toList());
  }

  /** Returns the log of a start, a change of the value, and a shutdown. */
  private static String run(Path java, Client client, Class<?> main, boolean fromTheStart)
      throws IOException, InterruptedException {
    List<String> arguments = settings();
    arguments.add(
        "-Djava.util.logging.config.file=" + loggingProperties(fromTheStart ? ".level=ALL" : ""));
    if (fromTheStart) {
      arguments.addAll(List.of("-Dlogging.level.root=TRACE", "-Dlog4j2.level=ALL"));
    }
    if (client.libraries.contains(LOG4J)) {
      arguments.add("-Djava.util.logging.manager=org.apache.logging.log4j.jul.LogManager");
    }
    arguments.addAll(List.of("-cp", client.classPath(), main.getName()));
    String first = newValue();
    try (JavaProcess application = new JavaProcess(java, directory, arguments)) {
      application.await(Follower.received(first));
      revokeTokens();
      application.await(Follower.received(newValue()));
      String log = application.stop();
      assertTrue(log.contains(Follower.TRACING), "the level was not applied");
      return log;
    }
  }

  private static List<String> settings() {
    return new ArrayList<>(
        List.of(
            "-Dendpoint=" + cluster.endpoints(),
            "-Dholdfast.url=" + url,
            "-Dholdfast.config.url=" + url,
            "-Dspring.config.import=holdfast:" + url,
            "-Dholdfast.config.application=demo",
            "-Dholdfast.config.startup-timeout=60s",
            "-Dholdfast.config.report=true",
            "-Dholdfast.config.publish-schema=true"));
  }

  /** The format keeps these lines apart from the JVM's own warnings. */
  private static Path loggingProperties(String levels) throws IOException {
    return Files.writeString(
        directory.resolve("logging.properties"),
        """
        handlers=java.util.logging.ConsoleHandler
        java.util.logging.ConsoleHandler.level=ALL
        java.util.logging.SimpleFormatter.format=[%3$s] %4$s %5$s%6$s%n
        """
            + levels);
  }

  /** Applications then sign in again. Spring's first sign-in precedes its logging setup. */
  private static void revokeTokens() {
    Administration.of(root).users().changePassword("root", PASSWORD.toCharArray());
  }

  private static String newValue() {
    String value = SECRET + UUID.randomUUID();
    root.put(Follower.KEY, value);
    return value;
  }

  private static String greeting(int port) {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/greeting").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void assertNoSecretOrFrame(String log) {
    assertNoSecret(log);
    // Frames are truncated, so whether one reveals a value depends on the length of its key.
    assertEquals(
        Optional.empty(), log.lines().filter(line -> line.contains("BOUND DATA")).findFirst());
  }

  private static void assertNoSecret(String log) {
    assertEquals(
        List.of(),
        Stream.of(
                Encodings.linesWith(SECRET, log).stream(), log.lines().filter(TOKEN.asPredicate()))
            .flatMap(lines -> lines.limit(3))
            .toList());
  }
}
