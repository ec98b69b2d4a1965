package io.holdfast.server.cli.gitops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.admin.AuthCommand;
import io.holdfast.server.cli.admin.RoleCommand;
import io.holdfast.server.cli.admin.UserCommand;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.grpc.LiveMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** One secured member, and a prefix and a folder for each test. */
@Isolated("it replaces System.out")
abstract class GitOpsFixture {
  static final String ROOT = "--user=root:pw";

  static LiveMember member;
  static Connection store;

  @TempDir Path work;
  Path folder;
  String prefix;

  record Result(int exit, String out, String err) {
    Result exits(int expected) {
      assertEquals(expected, exit, out + err);
      return this;
    }

    Result says(String... texts) {
      for (String text : texts) {
        assertTrue((out + err).contains(text), "missing " + text + " in:\n" + out + err);
      }
      return this;
    }

    Result omits(String text) {
      assertFalse((out + err).contains(text), out + err);
      return this;
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    member =
        LiveMember.startConfigured(
            directory.resolve("data"),
            new RecordedAudit(),
            config -> config.encryptionKeys(KeyRing.open(() -> "ab".repeat(32).getBytes(UTF_8))));
    Path password = Files.writeString(directory.resolve("password"), "pw");
    run(new AuthCommand(), "init", "--new-password-file=" + password).exits(0);
    Properties login = new Properties();
    login.putAll(Map.of("user", "root", "password", "pw"));
    store =
        Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s", login);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
    member.close();
  }

  @BeforeEach
  void choosePrefix(TestInfo test) throws IOException {
    prefix = test.getTestMethod().orElseThrow().getName() + "/";
    folder = Files.createDirectory(work.resolve("repo"));
  }

  void assertSettled(String option) {
    long before = revision();
    assertNotEquals(Map.of(), keys());
    plan("--exit-code", option).exits(0).says("Nothing to change");
    apply(option).exits(0);
    assertEquals(before, revision());
  }

  static String lines(int count) {
    return IntStream.range(0, count)
        .mapToObj(one -> "p" + one + "=1\n")
        .collect(Collectors.joining());
  }

  void file(String path, String text) throws IOException {
    Files.createDirectories(folder.resolve(path).getParent());
    Files.writeString(folder.resolve(path), text);
  }

  void put(String key, String value) {
    store.put(prefix + key, value);
  }

  long revision() {
    return store.range(KeyRange.single(prefix)).revision();
  }

  Map<String, String> keys() {
    Map<String, String> keys = new TreeMap<>();
    for (KeyValue pair : store.range(KeyRange.prefix(prefix)).keyValues()) {
      keys.put(pair.key().asUtf8().substring(prefix.length()), pair.value().asUtf8());
    }
    return keys;
  }

  /** As the member resolves them. */
  Map<String, String> properties(String application, String... profiles) {
    Map<String, String> values = new TreeMap<>();
    Administration.of(store)
        .schemas()
        .properties(prefix, application, List.of(profiles), true)
        .properties()
        .forEach(one -> values.put(one.name(), one.source().orElseThrow().value().orElseThrow()));
    return values;
  }

  Map<String, String> ownProperties(String application, String... profiles) {
    Map<String, String> values = properties(application, profiles);
    values.keySet().removeIf(name -> name.startsWith("spring."));
    return values;
  }

  Rollout.Content draft() {
    return Administration.of(store).rollouts().list(prefix + "orders/").get(0).draft();
  }

  /** Returns a draft's name with its current ID, as an approval needs it. */
  static String reviewed(String name) {
    Rollout draft = Administration.of(store).rollouts().get(name).orElseThrow();
    return draft.name() + "@" + draft.draft().id();
  }

  void requireApproval(String layer) {
    Administration.of(store)
        .rollouts()
        .requireApproval(new ApprovalRule(prefix + layer, Optional.empty()));
  }

  /** Returns the option that signs in as the new user. */
  String user(String name, String application, String kind, String profile) {
    run(new UserCommand(), "add", name, "--new-user-password=pw", ROOT).exits(0);
    grant(name, application, kind, profile);
    run(new UserCommand(), "grant-role", name, name, ROOT).exits(0);
    return "--user=" + name + ":pw";
  }

  void grant(String role, String application, String kind, String profile) {
    run(
            new RoleCommand(),
            "grant-application",
            role,
            application,
            "--as=" + kind,
            "--profile=" + profile,
            "--prefix=" + prefix,
            ROOT)
        .exits(0);
  }

  Result plan(String... options) {
    return onFolder(new PlanCommand(), options);
  }

  Result apply(String... options) {
    return onFolder(new ApplyCommand(), options);
  }

  Result pull(String... options) {
    return onFolder(new PullCommand(), options);
  }

  static Result applySaved(Path plan) {
    return run(new ApplyCommand(), plan.toString(), ROOT);
  }

  Result onFolder(Object command, String... options) {
    List<String> words = new ArrayList<>(List.of(folder.toString(), "--prefix=" + prefix, ROOT));
    words.addAll(List.of(options));
    return run(command, words.toArray(String[]::new));
  }

  static Result run(Object command, String... arguments) {
    return run(new ByteArrayOutputStream(), command, arguments);
  }

  static Result run(ByteArrayOutputStream out, Object command, String... arguments) {
    return run(out, new StringWriter(), command, arguments);
  }

  /** Another thread can read the standard error in {@code err} while the command runs. */
  static Result run(
      ByteArrayOutputStream out, StringWriter err, Object command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("--endpoints=" + endpoint(), "--dial-timeout=60s"));
    if (words.stream().noneMatch(word -> word.startsWith("--command-timeout="))) {
      words.add("--command-timeout=60s");
    }
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int exit =
          new CommandLine(command)
              .setOverwrittenOptionsAllowed(true)
              .setErr(new PrintWriter(err, true))
              .setExecutionExceptionHandler(
                  (thrown, line, parsed) -> {
                    if (thrown instanceof CommandFailure failure) {
                      err.append(failure.getMessage()).append('\n').append(failure.remedy());
                      return failure.exitCode();
                    }
                    throw new AssertionError(thrown);
                  })
              .execute(words.toArray(String[]::new));
      return new Result(exit, out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  /** The driver's notes go to the process's standard error. */
  static Result withNotes(Supplier<Result> command) {
    ByteArrayOutputStream notes = new ByteArrayOutputStream();
    PrintStream original = System.err;
    System.setErr(new PrintStream(notes, true, UTF_8));
    // A simulation in the same JVM may have disabled the parent logger.
    Logger logger = Logger.getLogger("io.holdfast.driver.notes");
    logger.setLevel(Level.WARNING);
    try {
      Result result = command.get();
      return new Result(result.exit(), result.out(), result.err() + notes.toString(UTF_8));
    } finally {
      System.setErr(original);
      logger.setLevel(null);
    }
  }

  static String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }

  /**
   * Runs an admin command as root, unless the words, which are separated by blanks, name a user.
   */
  static Result admin(String words) {
    List<String> all = new ArrayList<>(List.of(words.split(" ", -1)));
    if (!words.contains("--user=")) {
      all.add(ROOT);
    }
    return run(AdministrationCommands.all().get(all.remove(0)).get(), all.toArray(String[]::new));
  }

  /** Synchronized, because test classes run in parallel and share standard input. */
  static synchronized Result withInput(String text, Supplier<Result> command) {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    try {
      return command.get();
    } finally {
      System.setIn(original);
    }
  }
}
