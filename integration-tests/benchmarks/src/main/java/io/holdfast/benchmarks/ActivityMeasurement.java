package io.holdfast.benchmarks;

import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.ActivityRequest;
import io.holdfast.api.holdfastpb.ActivityResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/**
 * Measures the time for the first page of the activity list, and checks what a team sees of other
 * teams.
 */
public final class ActivityMeasurement {
  private static final double MILLIS_MAX = 500;
  private static final int RUNS = 11;
  private static final int PAGE = 20;
  private static final int KEYS = 20;
  private static final int IN_FLIGHT = 200;
  private static final int ROLLOUT_EVERY = 5;
  private static final String TEAM = "shop";
  private static final String OTHER = "other";
  private static final String PASSWORD = UUID.randomUUID().toString();

  /** The driver's logger, which would otherwise warn about each rollout that no instance runs. */
  private static final Logger DRIVER_LOG = Logger.getLogger("io.holdfast.driver");

  private ActivityMeasurement() {}

  /**
   * Prints a row for each case, and exits with 1 if a target is missed.
   *
   * @param arguments the endpoints, the CA's file, the number of applications, and that of the
   *     changes of each
   */
  public static void main(String[] arguments) {
    DRIVER_LOG.setLevel(Level.SEVERE);
    String url = arguments[0] + "?tls=verify-full&rootcert=" + arguments[1];
    int applications = Integer.parseInt(arguments[2]);
    int changes = Integer.parseInt(arguments[3]);
    try (Connection open = Drivers.connect("etcd://" + url)) {
      addUsers(Administration.of(open));
    }
    boolean met;
    try (Connection root = connect("root", url);
        Connection team = connect(TEAM, url)) {
      Administration.of(root).encryption().encrypt(Bytes.utf8("config/"));
      for (int change = 0; change < changes; change++) {
        team.put(key(TEAM, change), "value-" + change);
      }
      Instant middle = fill(root, applications - 1, changes);
      System.out.printf(
          Locale.ROOT, "%d applications with %d changes each%n", applications, changes);
      ActivityRequest all = ActivityRequest.getDefaultInstance();
      ActivityRequest hour = all.toBuilder().setSince("1h").build();
      ActivityRequest past = hour.toBuilder().setUntil(middle.toString()).build();
      int full = Math.min(PAGE, changes);
      met = time("root", root, all, full);
      met &= time("root, last hour", root, hour, full);
      met &= time("root, until the middle", root, past, full);
      met &= time("team", team, all, full);
      met &= time("team, last hour", team, hour, full);
      met &= seesOnlyItsOwn(team, changes);
    }
    System.exit(met ? 0 : 1);
  }

  private static void addUsers(Administration admin) {
    for (String name : List.of("root", TEAM)) {
      admin.users().add(name, PASSWORD.toCharArray());
      admin.roles().add(name);
      admin.users().grantRole(name, name);
    }
    for (String prefix : List.of("config/" + TEAM + "/", "config/" + TEAM + ",")) {
      admin.roles().grantPermission(TEAM, Permission.readWrite(KeyRange.prefix(prefix)));
    }
    admin.users().enableAuthentication();
  }

  private static Connection connect(String user, String url) {
    Properties properties = new Properties();
    properties.setProperty("password", PASSWORD);
    properties.setProperty("requestTimeout", "60s");
    properties.setProperty("message", "A change by " + (user.equals(TEAM) ? TEAM : OTHER));
    return Drivers.connect("etcd://" + user + "@" + url, properties);
  }

  private static String key(String application, int change) {
    return "config/" + application + (change % 2 == 0 ? "/" : ",prod/") + "key-" + change % KEYS;
  }

  /**
   * Writes changes to the applications in turn; the last change of every fifth one is a rollout.
   * Returns the time at which half of the changes were written.
   */
  private static Instant fill(Connection root, int applications, int changes) {
    Instant middle = Instant.now();
    Rollouts rollouts = Administration.of(root).rollouts();
    for (int round = 0; round < changes; round++) {
      int change = round;
      boolean last = change == changes - 1;
      for (int first = 0; first < applications; first += IN_FLIGHT) {
        CompletableFuture.allOf(
                IntStream.range(first, Math.min(applications, first + IN_FLIGHT))
                    .filter(number -> !last || number % ROLLOUT_EVERY != 0)
                    .mapToObj(number -> root.async().put(key(OTHER + number, change), "v" + change))
                    .map(put -> put.toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new))
            .join();
      }
      middle = change == changes / 2 ? Instant.now() : middle;
    }
    for (int number = 0; number < applications; number += ROLLOUT_EVERY) {
      String name = OTHER + number;
      KeyChange change = KeyChange.put(key(name, changes - 1), "rolled out");
      rollouts.create(Draft.of(name, "config/" + name + "/", "", change));
      rollouts.start(name, Plan.AT_ONCE);
    }
    return middle;
  }

  private static ActivityResponse list(Connection store, ActivityRequest request) {
    return store
        .unwrap(ProtocolCalls.class)
        .read("activity.list", ActivityGrpc.getListMethod(), request);
  }

  private static boolean time(String name, Connection store, ActivityRequest request, int entries) {
    List<Double> millis = new ArrayList<>();
    boolean full = true;
    for (int run = 0; run < RUNS; run++) {
      long start = System.nanoTime();
      full &= list(store, request).getEntriesCount() >= entries;
      millis.add((System.nanoTime() - start) / 1e6);
    }
    double first = millis.get(0);
    Collections.sort(millis);
    double median = millis.get(RUNS / 2);
    System.out.printf(
        Locale.ROOT,
        "%-24s median %4.0f ms, first %4.0f ms, slowest %4.0f ms%s%s%n",
        name + ":",
        median,
        first,
        millis.get(RUNS - 1),
        median < MILLIS_MAX ? "" : "  LIMIT MISSED",
        full ? "" : "  PAGE NOT FULL");
    return full && median < MILLIS_MAX;
  }

  /**
   * Reads all pages, and checks that none reveals another team. A page token has an application's
   * layer in hexadecimal.
   */
  private static boolean seesOnlyItsOwn(Connection team, int changes) {
    String otherInToken = HexFormat.of().formatHex(Bytes.utf8(OTHER).toByteArray());
    ActivityRequest.Builder request = ActivityRequest.newBuilder().setReveal(true);
    int entries = 0;
    boolean leaks = false;
    do {
      ActivityResponse page = list(team, request.build());
      entries += page.getEntriesCount();
      leaks |=
          page.toString().contains(OTHER)
              || page.getNextPageToken().contains(otherInToken)
              || page.getEntriesCount() == 0;
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    System.out.printf(
        Locale.ROOT,
        "the team sees %d entries of its %d changes, and %s of another team%n",
        entries,
        changes,
        leaks ? "SOMETHING" : "nothing");
    return !leaks && entries == changes;
  }
}
