package io.holdfast.scenarios.markers;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.JavaProcess;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import io.holdfast.harness.WebhookReceiver;
import io.holdfast.scenarios.markers.Apis.Transport;
import io.holdfast.scenarios.markers.Markers.Marker;
import io.holdfast.scenarios.markers.Script.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes unique markers by every way that text enters an application, and searches for them in all
 * that three members write or return, and in the log of an application. All log at their finest
 * level. The requests are in {@code requests.txt}.
 */
@Tag("process")
class MarkersIT {
  private static final long SEED = Long.getLong("holdfast.seed", 1);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int LEAKS_SHOWN_MAX = 60;

  /** Never encrypted; its text is removed and purged. */
  private static final String PURGED = "leaked";

  /** Written unencrypted, which shows that the search works, and then encrypted. */
  private static final String ENCRYPTED_LATER = "billing";

  /** Encrypted before anything is written. */
  private static final String ENCRYPTED = "orders";

  @TempDir Path directory;
  @TempDir Path applicationDirectory;
  private final Random random = new Random(SEED);
  private final Markers markers = new Markers(random);
  private final Set<String> leaks = new TreeSet<>();
  private final Map<String, Long> firstRevisions = new HashMap<>();
  private Cluster cluster;
  private Apis apis;
  private Connection root;

  @Test
  void textIsFoundOnlyWhereItMayBe() throws Exception {
    try (Cluster started = startCluster();
        Apis all = new Apis(started.member(0).endpoint());
        WebhookReceiver receiver = new WebhookReceiver();
        Connection admin = enableAuthentication(started)) {
      cluster = started;
      apis = all;
      root = admin;
      feed(PURGED);
      feed(ENCRYPTED_LATER);
      assertUnencryptedTextIsFound();

      script(Transport.GRPC, PURGED).write("removal");
      asRoot("config", "purge-history", PURGED, "--yes");
      for (Transport transport : Transport.values()) {
        forbid("root's response", script(transport, PURGED).read("root"), of(PURGED));
      }
      eraseAndForbid(PURGED);

      asRoot("encryption", "add", "--application", ENCRYPTED);
      Path url =
          Files.writeString(
              applicationDirectory.resolve("url"),
              receiver.url() + markers.next(ENCRYPTED, "a webhook's URL", true).text());
      asRoot("webhook", "set", "all", "--url-file=" + url);
      try (JavaProcess application = startApplication(ENCRYPTED)) {
        application.await("Listening on");
        feed(ENCRYPTED);
        forbidInLog("the application's log", application.stop());
      }
      forbidValuesInReports(receiver);
      awaitCopies();
      forbid(directory, of(ENCRYPTED));

      Script billing = script(Transport.GRPC, ENCRYPTED_LATER);
      billing.write("before the rewrite");
      asRoot("encryption", "add", "--application", ENCRYPTED_LATER);
      billing.write("after the rewrite");
      eraseAndForbid(ENCRYPTED_LATER);
      forbid(directory, of(ENCRYPTED));
      forbidInDiagnostics();
      forbidInLogOfRestart();

      assertAll(
          () ->
              assertTrue(
                  leaks.isEmpty(),
                  () ->
                      "seed %d, %d leaks:%n%s"
                          .formatted(
                              SEED,
                              leaks.size(),
                              String.join("\n", leaks.stream().limit(LEAKS_SHOWN_MAX).toList()))),
          () ->
              assertEquals(
                  new TreeSet<>(Script.section("without text")),
                  apis.unused(),
                  "add a request for each new operation to requests.txt, or list it there"));
    }
  }

  private Cluster startCluster() throws IOException {
    byte[] key = new byte[32];
    random.nextBytes(key);
    Path keyFile = Files.writeString(directory.resolve("key"), HexFormat.of().formatHex(key));
    return new Cluster.Plan(Flavor.HOLDFAST, 3, directory)
        .flags(
            "--encryption-key-file=" + keyFile,
            "--log-level=debug",
            "--bcrypt-cost=4",
            "--election-timeout=5000",
            "--backup-interval=5s",
            "--backup-keep=1000",
            "--archive=" + directory.resolve("archive"),
            "--archive-interval=1s")
        .ownFlags(
            index ->
                List.of(
                    "--audit-log=" + directory.resolve("audit-" + index + ".log"),
                    "--backup-dir=" + directory.resolve("scheduled").resolve("m" + index)))
        .start();
  }

  private static Connection enableAuthentication(Cluster cluster) {
    String url =
        "etcd://" + cluster.member(0).endpoint() + "?connectTimeout=60s&requestTimeout=60s";
    try (Connection open = Drivers.connect(url)) {
      Administration admin = Administration.of(open);
      for (String user : Script.USERS) {
        admin.users().add(user, Markers.passwordOf(user).toCharArray());
        admin.roles().add(user);
        admin.users().grantRole(user, user);
      }
      admin.users().enableAuthentication();
    }
    Properties login = new Properties();
    login.putAll(Map.of("user", "root", "password", Markers.passwordOf("root")));
    return Drivers.connect(url, login);
  }

  private Script script(Transport transport, String application) throws Exception {
    String endpoint = cluster.member(random.nextInt(3)).endpoint();
    long first = firstRevisions.computeIfAbsent(application, absent -> revision());
    return new Script(apis, markers, endpoint, transport, application)
        .with("FIRST", Long.toString(first));
  }

  private long revision() {
    return root.range(RangeRequest.of(KeyRange.single("none"))).revision();
  }

  /** The other team tries every request too, and then reads all it can. */
  private void feed(String application) throws Exception {
    script(Transport.GRPC, application).write("teams");
    List<Response> ofOtherTeam = new ArrayList<>();
    for (Transport transport : Transport.values()) {
      ofOtherTeam.addAll(script(transport, application).write("rpcs"));
    }
    ofOtherTeam.addAll(script(Transport.GATEWAY, application).write("rest"));
    for (Transport transport : Transport.values()) {
      Script script = script(transport, application);
      script.write("before reads");
      ofOtherTeam.addAll(script.read("eve"));
      if (application.equals(ENCRYPTED)) {
        List<Response> ofRoot = script.read("root");
        assertEquals(
            List.of(),
            ofRoot.stream().filter(one -> !one.text().startsWith("ok")).toList(),
            "a reading request is invalid, so it could not show a leak");
        assertTrue(ofRoot.stream().anyMatch(one -> !one.revealed().isEmpty()));
      }
    }
    forbid("the other team's response", ofOtherTeam, any -> true);
  }

  /** Each request has reached each member, and each kind of file can be searched. */
  private void assertUnencryptedTextIsFound() throws IOException {
    awaitCopies();
    for (MemberProcess member : cluster.members()) {
      Set<Marker> found = markersIn(dataOf(member));
      assertEquals(
          List.of(),
          markers.all().stream().filter(one -> one.stored() && !found.contains(one)).toList());
    }
    Path files = dataOf(cluster.member(0)).resolve("member");
    for (Path place :
        List.of(
            files.resolve("wal"),
            files.resolve("snap"),
            directory.resolve("archive"),
            directory.resolve("scheduled"),
            newBackup())) {
      Await.until(
          () -> markersIn(place).stream().anyMatch(of(ENCRYPTED_LATER)),
          PATIENCE,
          () -> "no marker in " + place);
    }
  }

  /** Waits until each member has archived all revisions, and has taken a backup since. */
  private void awaitCopies() {
    long revision = revision();
    double now = System.currentTimeMillis() / 1000.0;
    for (MemberProcess member : cluster.members()) {
      Await.until(
          () ->
              member.metric("holdfast_archive_revision") >= revision
                  && member.metric("holdfast_backup_last_success_timestamp_seconds") > now,
          PATIENCE,
          cluster::logTails);
    }
  }

  /** The archive and earlier backups keep what was written unencrypted. */
  private void eraseAndForbid(String application) throws IOException {
    asRoot("defrag", "--erase");
    cluster.members().forEach(member -> forbid(dataOf(member), of(application)));
    forbid(newBackup(), of(application));
  }

  /**
   * Messages have names and reasons, which are markers too, so these values are written without
   * any.
   */
  private void forbidValuesInReports(WebhookReceiver receiver) {
    Administration.of(root).encryption().encrypt(Bytes.utf8("config/told"));
    Marker value = markers.next(ENCRYPTED, "a secret value", true);
    root.put("config/told,dev/password", value.text());
    root.put("config/told,dev/a.yaml", "token: " + value.text());
    root.put("config/told,dev/link", "to ${password}");
    Rollouts rollouts = Administration.of(root).rollouts();
    rollouts.create(
        Draft.of("told", "config/told/", "", KeyChange.put("config/told/secret", value.text())));
    rollouts.start("told", Plan.AT_ONCE);
    receiver.await("The rollout `told`");
    forbid(
        "a webhook's message",
        markers.in(receiver.messages().toString().getBytes(UTF_8)),
        value::equals);
    for (String command :
        List.of(
            "webhook list -w json",
            "encryption unmask --application told --yes",
            "config show told --profile dev --format env --no-secrets",
            "export config/told,dev --no-secrets",
            "copy config/told,dev config/told,prod --draft promoted")) {
      forbid(command, markers.in(asRoot(command.split(" ", -1)).getBytes(UTF_8)), any -> true);
    }
    String listed = asRoot(2, "application", "delete", "told");
    forbid("application delete", markers.in(listed.getBytes(UTF_8)), any -> true);
    asRoot("webhook", "delete", "all");
  }

  /** These have the text of no application, whether it is encrypted or not. */
  private void forbidInDiagnostics() throws IOException {
    Path bundle = directory.resolve("bundle.zip");
    MemberProcess first = cluster.member(0);
    List<String> debug = new ArrayList<>(List.of("debug", "--output", bundle.toString()));
    debug.addAll(List.of("--log", dataOf(first).resolveSibling("log-1.txt").toString()));
    debug.addAll(first.flags());
    run(0, debug);
    forbid(bundle, any -> true);
    for (int index = 0; index < 3; index++) {
      MemberProcess member = cluster.member(index);
      forbid(directory.resolve("audit-" + index + ".log"), any -> true);
      forbidInLog("the server log", member.log());
      for (String path : List.of("/metrics", "/health", "/readyz?verbose", "/livez?verbose")) {
        forbid(path, markers.in(member.get(path).orElseThrow().getBytes(UTF_8)), any -> true);
      }
    }
  }

  /** A member catches up with its peers before its framework has configured any logger. */
  private void forbidInLogOfRestart() {
    MemberProcess member =
        cluster.member(cluster.member(2).metric("etcd_server_is_leader") == 1 ? 1 : 2);
    member.terminate(PATIENCE);
    forbidInLog("the log of a shutdown", member.log());
    root.put("missed", markers.next(PURGED, "a write that a member has missed", true).text());
    member.start().awaitReady(PATIENCE);
    forbidInLog("the log of a restart", member.log());
  }

  private void forbidInLog(String name, String log) {
    markers.inLog(log).forEach(line -> leaks.add(name + " has a secret: " + line));
    // Frames are truncated, so whether one reveals a marker is a matter of chance.
    if (log.contains("BOUND DATA")) {
      leaks.add(name + " has HTTP/2 frames");
    }
  }

  /** It only reads, so that the requests find no instance or schema but their own. */
  private JavaProcess startApplication(String name) throws IOException {
    return JavaProcess.demo(
        applicationDirectory,
        List.of(
            "-Dquarkus.log.level=ALL",
            "-Dquarkus.http.port=0",
            "-Dholdfast.config.url=etcd://root@" + cluster.endpoints(),
            "-Dholdfast.config.driver.password=" + Markers.passwordOf("root"),
            "-Dholdfast.config.application=" + name,
            "-Dholdfast.config.startup-timeout=60s",
            "-Dholdfast.config.report=false",
            "-Dholdfast.config.publish-schema=false"));
  }

  private static Predicate<Marker> of(String application) {
    return marker -> marker.application().equals(application);
  }

  private static Path dataOf(MemberProcess member) {
    return Path.of(member.flag("data-dir").orElseThrow());
  }

  private Set<Marker> markersIn(Path place) {
    Set<Marker> found = new HashSet<>();
    markers.inFiles(place).values().forEach(found::addAll);
    return found;
  }

  private void forbid(Path place, Predicate<Marker> forbidden) {
    markers
        .inFiles(place)
        .forEach((file, found) -> forbid(directory.relativize(file).toString(), found, forbidden));
  }

  private void forbid(String whose, List<Response> responses, Predicate<Marker> forbidden) {
    responses.forEach(one -> forbid(whose + " to " + one.request(), one.revealed(), forbidden));
  }

  private void forbid(String place, Set<Marker> found, Predicate<Marker> forbidden) {
    found.stream()
        .filter(forbidden)
        .forEach(one -> leaks.add(place + " has text of " + one.application() + ": " + one.way()));
  }

  private Path newBackup() throws IOException {
    Path file = Files.createTempDirectory(directory, "backup").resolve("backup.db");
    Administration.of(root).maintenance().snapshot(cluster.member(0).endpoint(), file);
    return file;
  }

  private String asRoot(String... arguments) {
    return asRoot(0, arguments);
  }

  private String asRoot(int exitCode, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(
        List.of(
            "--endpoints=" + cluster.endpoints(),
            "--user=root:" + Markers.passwordOf("root"),
            "--dial-timeout=60s",
            "--command-timeout=60s"));
    return run(exitCode, words);
  }

  private static String run(int exitCode, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString()));
    command.addAll(arguments);
    Programs.Outcome outcome = Programs.run(command, Flavor.HOLDFAST.environment(), PATIENCE);
    assertEquals(exitCode, outcome.exitCode(), () -> arguments + ": " + outcome);
    return outcome.out() + outcome.err();
  }

  @Test
  void theSearchFindsEncodedAndCompressedText() throws IOException {
    Marker marker = markers.next(ENCRYPTED, "test", true);
    markers.next(ENCRYPTED, "absent", true);
    for (String before : List.of("", "a", "ab")) {
      String text = before + marker.text() + "!";
      byte[] plain = text.getBytes(UTF_8);
      byte[] base64 = Base64.getEncoder().encode(plain);
      ByteArrayOutputStream gzip = new ByteArrayOutputStream();
      gzip.writeBytes(before.getBytes(UTF_8));
      pack(new GZIPOutputStream(gzip), base64);
      ByteArrayOutputStream zlib = new ByteArrayOutputStream();
      pack(new DeflaterOutputStream(zlib), plain);
      ByteArrayOutputStream zip = new ByteArrayOutputStream();
      ZipOutputStream entries = new ZipOutputStream(zip);
      entries.putNextEntry(new ZipEntry("first"));
      entries.putNextEntry(new ZipEntry("second"));
      pack(entries, plain);

      for (byte[] form :
          List.of(
              plain,
              base64,
              HexFormat.of().formatHex(plain).getBytes(UTF_8),
              text.getBytes(UTF_16LE),
              gzip.toByteArray(),
              zlib.toByteArray(),
              zip.toByteArray())) {
        assertEquals(Set.of(marker), markers.in(form));
      }
    }
  }

  private static void pack(OutputStream packer, byte[] content) throws IOException {
    try (packer) {
      packer.write(content);
    }
  }
}
