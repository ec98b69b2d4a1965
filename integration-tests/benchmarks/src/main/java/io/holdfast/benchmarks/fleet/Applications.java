package io.holdfast.benchmarks.fleet;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Roles;
import io.holdfast.driver.admin.Users;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** The keys, roles and users of the fleet's applications, which are the same in both stores. */
final class Applications {
  static final int INSTANCES_EACH = 10;
  static final String PROFILE = "prod";
  static final String SHARED = "application";

  /** The property that the measurements change, in the shared layer or that of an application. */
  static final String CHANGED = "release";

  /** The number of applications that also have a user with a password. */
  static final int WITH_PASSWORD = 100;

  private static final int BASE_KEYS = 20;
  private static final int PROFILE_KEYS = 5;
  private static final int THREADS = 16;

  private Applications() {}

  /**
   * Returns an application's name, which is also that of its role and of the user in its
   * certificate.
   */
  static String name(int number) {
    return "app" + number;
  }

  static String passwordUser(int number) {
    return name(number) + "-password";
  }

  static String password(int number) {
    return "the password of " + name(number);
  }

  static String layer(String application) {
    return "config/" + application + "/";
  }

  private static String profileLayer(String application) {
    return "config/" + application + "," + PROFILE + "/";
  }

  /** Creates the roles before the users, because etcd reads all users after each change. */
  static void create(Connection connection, int count) {
    Roles roles = Administration.of(connection).roles();
    Users users = Administration.of(connection).users();
    fill(connection, SHARED);
    forEach(count, number -> fill(connection, name(number)));
    forEach(count, number -> addRole(roles, name(number)));
    roles.add("root");
    users.add("root", "the password of root".toCharArray());
    users.grantRole("root", "root");
    forEach(count, number -> users.addWithoutPassword(name(number)));
    forEach(WITH_PASSWORD, n -> users.add(passwordUser(n), password(n).toCharArray()));
    forEach(WITH_PASSWORD, number -> users.grantRole(passwordUser(number), name(number)));
    forEach(count, number -> users.grantRole(name(number), name(number)));
    users.enableAuthentication();
  }

  private static void forEach(int count, IntConsumer step) {
    ForkJoinPool threads = new ForkJoinPool(THREADS);
    try {
      threads.submit(() -> IntStream.range(0, count).parallel().forEach(step)).join();
    } finally {
      threads.shutdown();
    }
  }

  private static void fill(Connection connection, String application) {
    PutRequest[] puts = new PutRequest[BASE_KEYS + PROFILE_KEYS];
    for (int key = 0; key < puts.length; key++) {
      String layer = key < BASE_KEYS ? layer(application) : profileLayer(application);
      puts[key] = PutRequest.of(layer + "property." + key, "v".repeat(40));
    }
    connection.txn(TxnRequest.of(puts));
  }

  /**
   * Adds a role with what {@code role grant-application --as instance} grants, without the schemas.
   */
  static void addRole(Roles roles, String application) {
    roles.add(application);
    for (String prefix :
        List.of(
            layer(SHARED),
            profileLayer(SHARED),
            layer(application),
            profileLayer(application),
            Assignment.PREFIX + application + "/")) {
      roles.grantPermission(application, Permission.read(KeyRange.prefix(prefix)));
    }
    String reports = ReportKey.prefixOf(application, List.of(PROFILE));
    roles.grantPermission(application, Permission.write(KeyRange.prefix(reports)));
  }
}
