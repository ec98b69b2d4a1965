package io.holdfast.journey;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The set-up that the manual recommends: three members from {@code holdfast init}, both examples
 * from {@code application create} with an approval rule for prod, a shared layer that both use, an
 * editor and an approver.
 */
final class Journey implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** Keeps the logs and screenshots after the test. */
  static final Path OUTPUT = Path.of("target", "journey").toAbsolutePath();

  /** The password of the editor, erin, of the approver, avi, and of olga, who is on call. */
  static final String PASSWORD = "for-this-journey-only";

  private static final String AS_ROOT = ". cluster/admin/env.sh";
  private static final String AS_USER =
      AS_ROOT + "; export HOLDFAST_PASSWORD_FILE=password HOLDFAST_USER=";

  final User root;
  final User editor;
  final User approver;
  final List<Member> members;

  private final Path folder;
  private final Map<Example, Application> applications = new EnumMap<>(Example.class);
  private Browser browser;
  private int drafts;

  Journey(Path folder) {
    this.folder = folder;
    root = new User(folder, AS_ROOT);
    editor = new User(folder, AS_USER + "erin");
    approver = new User(folder, AS_USER + "avi");
    members =
        Stream.of("n1", "n2", "n3")
            .map(name -> new Member(folder.resolve("cluster"), name))
            .toList();
  }

  void setUp() throws IOException {
    Files.createDirectories(OUTPUT);
    String hosts =
        members.stream().map(one -> one.name() + "=" + one.address()).collect(joining(" "));
    new User(folder, "").run("holdfast init " + hosts);
    startMembers();
    Files.writeString(folder.resolve("password"), PASSWORD + "\n");
    root.run(
        "for user in erin avi olga; do holdfast user add $user --new-password-file password; done");
    root.run("holdfast application create platform --require-approval prod");
    removeCanary("platform");
    root.run(
        "holdfast user grant-role erin platform-editors; holdfast user grant-role avi platform-approvers");
    for (Example example : Example.values()) {
      String name = example.application;
      String lines =
          root.run(
              "holdfast application create %s --framework %s --use platform --require-approval prod --password-dir secrets"
                  .formatted(name, example.framework));
      root.run("holdfast user grant-role erin " + name + "-editors");
      root.run("holdfast user grant-role avi " + name + "-approvers");
      root.run("holdfast user grant-role olga " + name + "-on-call");
      removeCanary(name);
      applications.put(
          example,
          new Application(example, folder.resolve(name), lines, folder.resolve("secrets")));
      if (example == Example.QUARKUS) {
        CoordinationSteps.addTicks(application(example).project());
      }
      application(example).maven("package", "-DskipTests");
    }
  }

  /** The default canary would add a minute to each change. */
  private void removeCanary(String application) {
    root.run(
        "holdfast approval require config/%1$s,prod/ --role %1$s-approvers --stages ''"
            .formatted(application));
  }

  Application application(Example example) {
    return applications.get(example);
  }

  Instance instance(Example example) {
    return application(example).instance();
  }

  /** Starts the members that are not running, and waits for all. */
  void startMembers() {
    start(members);
  }

  /** Leaves all members running, and the first instance of each example. Stored values stay. */
  void reset() {
    startMembers();
    for (Application application : applications.values()) {
      application.instances().stream().skip(1).filter(Service::isRunning).forEach(Service::stop);
    }
    start(applications.values().stream().map(Application::instance).toList());
  }

  private static void start(List<? extends Service> services) {
    services.stream().filter(service -> !service.isRunning()).forEach(Service::start);
    services.forEach(Service::awaitReady);
  }

  /** Lets the editor propose NAME=VALUE for prod, and returns the name of the draft. */
  String propose(Example example, String setting) {
    String draft = "change-" + ++drafts;
    editor.run(
        "holdfast draft create %s --application %s --profile prod --set '%s'"
            .formatted(draft, example.application, setting));
    return draft;
  }

  /** Lets the approver review a draft, and approve it with the ID that the review has printed. */
  void approve(String draft) {
    approver.run(
        "holdfast draft approve %1$s --id \"$(holdfast draft diff %1$s | sed -n 's/.*(ID \\(.*\\))$/\\1/p')\""
            .formatted(draft));
  }

  /**
   * Lets the approver approve a draft, and the editor start it. Without options, it is published at
   * once.
   */
  void approveAndStart(String draft, String... options) {
    approve(draft);
    editor.run("holdfast rollout start " + draft + " " + String.join(" ", options));
  }

  /** Runs a script of {@code integration-tests/clients/console} in Chromium. */
  void visit(String script, String... arguments) throws IOException {
    assumeTrue(Browser.isAvailable());
    if (browser == null) {
      browser = Browser.install(OUTPUT.resolve("console"));
    }
    browser.visit("https://" + members.get(0).address(), script, arguments);
  }

  @Override
  public void close() {
    applications.values().forEach(application -> application.instances().forEach(Service::kill));
    members.forEach(Service::kill);
  }
}
