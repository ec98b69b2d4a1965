package io.holdfast.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Browser;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import io.holdfast.harness.Programs.Outcome;
import io.holdfast.harness.fault.Needs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The console in a real browser; screenshots are left in {@code target/clients/console}. */
@Tag("client")
@Tag("console")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
class ConsoleIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @TempDir static Path directory;
  private static Browser browser;
  private static Cluster cluster;
  private static int proxyPort;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(Browser.isAvailable());
    Path module = Path.of(System.getProperty("holdfast.clients", ".")).toAbsolutePath();
    browser = Browser.install(module.resolve("target/clients/console"));
    Path key = directory.resolve("key");
    Files.writeString(key, Base64.getEncoder().encodeToString(new byte[32]) + "\n");
    proxyPort = Ports.free(1).get(0);
    cluster =
        new Cluster.Plan(Flavor.HOLDFAST, 3, directory)
            .ownFlags(ConsoleIT::flagsOf)
            .flags("--public-urls=" + proxyUrl(), "--encryption-key-file=" + key)
            .start();
    cluster.awaitLeader(PATIENCE);
  }

  private static List<String> flagsOf(int index) {
    List<String> flags = new ArrayList<>();
    flags.add("--audit-log=" + directory.resolve("audit-" + index + ".log"));
    if (index == 0) {
      flags.add("--backup-dir=" + directory.resolve("backups"));
      flags.add("--backup-interval=1h");
    }
    return flags;
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void somebodyWhoHasNeverSeenItUndoesAChange() {
    visit("newcomer");
  }

  /** Before the visits that leave applications behind. */
  @Test
  @Order(2)
  void aTeamCreatesAnApplicationAndChangesItWithApproval() {
    visit("team", Flavor.launcher().toString());
  }

  /** This visit compares whole stores, so it has one of its own. */
  @Test
  void theConsoleAndTheCommandLineLeaveEqualStores(@TempDir Path folder) {
    try (Cluster single =
        new Cluster.Plan(Flavor.HOLDFAST, 1, folder)
            .flags("--encryption-key-file=" + directory.resolve("key"))
            .start()) {
      single.awaitLeader(PATIENCE);
      browser.visit(
          "http://" + address(single.member(0)), "operations", Flavor.launcher().toString());
    }
  }

  @Test
  void keysAreEditedImportedPromotedAndRestored() {
    visit("keys");
  }

  /** Late, because the first backup is taken a minute after startup. */
  @Test
  @Order(Order.DEFAULT + 1)
  void secretsAreMaskedAndPropertiesAreFound() {
    visit("browsing");
  }

  /** The approval rules of other visits would protect the shared layer that this one writes. */
  @Test
  void anApplicationsPropertiesAreEditedAndCompared(@TempDir Path folder) {
    try (Cluster single =
        new Cluster.Plan(Flavor.HOLDFAST, 1, folder)
            .flags(
                "--encryption-key-file=" + directory.resolve("key"),
                "--audit-log=" + folder.resolve("audit.log"))
            .start()) {
      single.awaitLeader(PATIENCE);
      browser.visit("http://" + address(single.member(0)), "application");
    }
  }

  /** These visits leave drafts and applications, so they share a store of their own. */
  @Test
  void valuesAreEditedAndMovedWithoutLoss(@TempDir Path folder) {
    try (Cluster single = Cluster.start(Flavor.HOLDFAST, 1, folder)) {
      browser.visit("http://" + address(single.member(0)), "editing");
      browser.visit("http://" + address(single.member(0)), "moving");
    }
  }

  /** It leaves a draft that waits for approval, so this visit has a store of its own. */
  @Test
  void featureFlagsAreSwitchedAndReviewed(@TempDir Path folder) {
    try (Cluster single = Cluster.start(Flavor.HOLDFAST, 1, folder)) {
      browser.visit("http://" + address(single.member(0)), "flags");
    }
  }

  /** It leaves a rollout in progress, so this visit has a store of its own. */
  @Test
  void teamsShareALayer(@TempDir Path folder) {
    try (Cluster single = Cluster.start(Flavor.HOLDFAST, 1, folder)) {
      browser.visit("http://" + address(single.member(0)), "layer-teams");
    }
  }

  /** It leaves drafts and deadlines, so this visit has a store of its own. */
  @Test
  void onlyPossibleActionsAreOffered(@TempDir Path folder) {
    try (Cluster single = Cluster.start(Flavor.HOLDFAST, 1, folder)) {
      browser.visit("http://" + address(single.member(0)), "actions");
    }
  }

  /** It leaves many roles and rules, so this visit has a store of its own. */
  @Test
  void rootManagesUsersRolesAndTenants(@TempDir Path folder) {
    try (Cluster single = Cluster.start(Flavor.HOLDFAST, 1, folder)) {
      browser.visit("http://" + address(single.member(0)), "administration");
    }
  }

  @Test
  void aDraftIsApprovedAndRolledOut() {
    visit("rollouts");
  }

  @Test
  void aTemporaryChangeShowsItsDeadline() {
    visit("deadlines");
  }

  @Test
  void someoneOnCallFindsARolloutAndUndoesIt() {
    visit("activity");
  }

  @Test
  void itWorksUnderAPathPrefixBehindNginx(@TempDir Path folder) throws Exception {
    assumeTrue(Needs.programs("nginx"));
    try (Nginx proxy = Nginx.start(folder, proxyPort, memberAddress())) {
      browser.visit(proxyUrl(), "proxy");
    }
  }

  @Test
  void peopleSignInWithAnIdentityProvider(@TempDir Path folder) throws Exception {
    assumeTrue(Needs.programs("nginx"));
    List<Integer> ports = Ports.free(2);
    String issuer = "http://127.0.0.1:" + ports.get(0);
    String proxied = "http://127.0.0.1:" + ports.get(1) + "/holdfast";
    List<String> clients = List.of("holdfast", "console");
    try (Cluster members =
            new Cluster.Plan(Flavor.HOLDFAST, 2, folder)
                .ownFlags(index -> List.of("--oidc-console-client-id=" + clients.get(index)))
                .flags(
                    "--public-urls=" + proxied,
                    "--oidc-issuer-url=" + issuer,
                    "--oidc-client-id=holdfast",
                    "--oidc-group-roles=team=team",
                    "--oidc-console-scopes=groups")
                .start();
        Nginx proxy = Nginx.start(folder, ports.get(1), address(members.member(1)))) {
      members.awaitLeader(PATIENCE);
      browser.visit("http://" + address(members.member(0)), "sso", issuer, proxied);
      assertLogged(members.member(0), "rejected an OIDC token: it expired at");
      assertLogged(members.member(0), "an OIDC token grants no role");
      assertLogged(members.member(1), "rejected an OIDC token: aud is");
    }
  }

  private static void assertLogged(MemberProcess member, String text) {
    assertTrue(member.log().contains(text), member::log);
  }

  @Test
  void anEditorAnApproverAndAViewerWorkAmongThreeHundredApplications(@TempDir Path folder)
      throws IOException {
    try (Cluster single = Cluster.prepare(Flavor.HOLDFAST, 1, folder)) {
      single.member(0).runBy(serverWithExampleCheck(folder.resolve("check")));
      single.start().awaitLeader(PATIENCE);
      browser.visit("http://" + address(single.member(0)), "roles");
    }
  }

  /** The command for the packaged server, with the write check of CONTRIBUTING.md registered. */
  private static List<String> serverWithExampleCheck(Path classes) throws IOException {
    Path server = Flavor.launcher().resolveSibling("server/app");
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(
        services.resolve("io.holdfast.server.member.ServerFeature"),
        "io.holdfast.server.member.FrozenKeys");
    String classPath =
        Stream.of("quarkus", "app", "lib/boot", "lib/main")
            .map(jars -> server.resolve("target/quarkus-app/" + jars) + "/*")
            .collect(Collectors.joining(File.pathSeparator, "", File.pathSeparator + classes));
    Path tools = Path.of(System.getProperty("java.home"), "bin");
    Path source = server.resolve("src/test/java/io/holdfast/server/member/FrozenKeys.java");
    run(tools.resolve("javac"), "-proc:none", "-cp", classPath, "-d", classes, source);
    return List.of(
        tools.resolve("java").toString(),
        "-Xmx512m",
        "-XX:TieredStopAtLevel=1",
        "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
        "-cp",
        classPath,
        "io.holdfast.server.app.Main",
        "server");
  }

  @Test
  void buttonsFollowTheRights() {
    visit("access");
  }

  @Test
  void nothingOfASessionOutlastsIt() {
    visit("sessions", "http://" + address(cluster.member(1)));
  }

  /** After the visit that waits for the first backup, because this one moves it away. */
  @Test
  @Order(Order.DEFAULT + 2)
  void pagesShowWhatIsTrueOrSayThatTheyMayNot() {
    visit("loading", Long.toString(cluster.member(0).pid()));
  }

  @Test
  @Order(Order.DEFAULT + 3)
  void aHundredThousandKeysAreReadOnlyAsFarAsTheyAreShown() {
    visit("many");
  }

  @Test
  @Order(Order.DEFAULT + 4)
  void instancesAlarmsAndASilentMemberShow() {
    int follower = cluster.member(2).isLeader() ? 1 : 2;
    cluster.member(follower).kill();
    visit("cluster", Long.toString(cluster.member(3 - follower).pid()));
  }

  private static void visit(String script, String... arguments) {
    browser.visit("http://" + memberAddress(), script, arguments);
  }

  private static String memberAddress() {
    return address(cluster.member(0));
  }

  private static String address(MemberProcess member) {
    return member.endpoint().replaceFirst("^.*//", "");
  }

  private static String proxyUrl() {
    return "http://127.0.0.1:" + proxyPort + "/holdfast";
  }

  private static void run(Object... command) {
    List<String> words = Stream.of(command).map(Object::toString).toList();
    Outcome outcome = Programs.run(words, Map.of(), PATIENCE);
    assertEquals(0, outcome.exitCode(), outcome.out() + outcome.err());
    System.out.print(outcome.out());
  }
}
