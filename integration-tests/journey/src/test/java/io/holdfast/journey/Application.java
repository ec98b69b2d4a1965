package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A copy of an example with the lines of {@code application create}, and its instances. */
final class Application {
  /** The first build downloads its plugins and libraries. */
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);

  private static final Pattern PASSED =
      Pattern.compile("(?m)Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0$");

  private final Example example;
  private final Path folder;
  private final Path settings;
  private final Path secrets;
  private final List<Instance> instances = new ArrayList<>();

  Application(Example example, Path folder, String printedLines, Path secrets) throws IOException {
    this.secrets = secrets;
    this.example = example;
    this.folder = folder;
    Files.createDirectories(runtimeFolder());
    settings = Files.writeString(folder.resolve("printed.properties"), printedLines);
    instances.add(new Instance(this, example.application + "-1"));
  }

  Example example() {
    return example;
  }

  Path project() {
    return folder.resolve("project");
  }

  /** The home directory of the instances and the tests, as if they all ran on one host. */
  Path home() {
    return folder.resolve("home");
  }

  private Path runtimeFolder() {
    return home().resolve("run");
  }

  Map<String, String> environment() {
    return Map.of(
        "HOLDFAST_SECRETS_DIR", secrets.toString(),
        "HOME", home().toString(),
        "XDG_CACHE_HOME", home().resolve(".cache").toString(),
        "XDG_CONFIG_HOME", home().resolve(".config").toString(),
        "XDG_DATA_HOME", home().resolve(".local/share").toString(),
        "XDG_STATE_HOME", home().resolve(".local/state").toString(),
        "XDG_RUNTIME_DIR", runtimeFolder().toString());
  }

  /** The instance that is running at the beginning of each step. */
  Instance instance() {
    return instances.get(0);
  }

  List<Instance> instances() {
    return List.copyOf(instances);
  }

  /** Returns a further instance for this step, which is not started yet. */
  Instance addInstance() {
    Instance instance = new Instance(this, example.application + "-" + (instances.size() + 1));
    instances.add(instance);
    return instance;
  }

  /** Runs the example's own tests, which must pass, and returns Maven's output. */
  String runOwnTests(String... options) {
    String output =
        maven(Stream.concat(Stream.of("test"), Stream.of(options)).toArray(String[]::new));
    assertTrue(PASSED.matcher(output).find(), output);
    return output;
  }

  /** Runs Maven, which must succeed. Stop the instances before packaging their jars again. */
  String maven(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Flavor.launcher().resolveSibling("integration-tests/build-example.sh").toString());
    command.add(example.name().toLowerCase(Locale.ROOT));
    command.add(project().toString());
    command.add(settings.toString());
    command.add("-Dmaven.repo.local=" + System.getProperty("holdfast.maven.repository"));
    command.add(
        "-DargLine=" + String.join(" ", Instance.JVM_OPTIONS) + " '-Duser.home=" + home() + "'");
    command.add("-Pcoordination");
    command.addAll(List.of(arguments));
    // Maven itself keeps the user's installation and settings.
    Map<String, String> environment = new HashMap<>(environment());
    environment.put(
        "MAVEN_USER_HOME",
        System.getenv().getOrDefault("MAVEN_USER_HOME", System.getenv("HOME") + "/.m2"));
    Programs.Outcome outcome = Programs.run(command, environment, BUILD_TIMEOUT);
    String output = outcome.out() + outcome.err();
    assertEquals(0, outcome.exitCode(), output);
    return output;
  }
}
