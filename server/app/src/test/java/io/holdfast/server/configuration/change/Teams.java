package io.holdfast.server.configuration.change;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.service.Extensions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.function.Executable;

/** A member with authentication enabled, and users who each have a role of their own name. */
final class Teams implements AutoCloseable {
  static final Plan WAITING = new Plan("1", Duration.ZERO, Duration.ofHours(1));

  private final SchemaStore store;
  private final Map<String, Connection> connections = new HashMap<>();

  Teams(Path directory) throws Exception {
    this(new SchemaStore(directory));
  }

  Teams(SchemaStore store) {
    this.store = store;
    Administration all = Administration.of(store.connection());
    all.users().add("root", "root".toCharArray());
    all.roles().add("root");
    all.users().grantRole("root", "root");
    all.users().enableAuthentication();
  }

  /** Adds a user who may read and write these prefixes. */
  Rollouts add(String user, String... prefixes) {
    root().users().add(user, user.toCharArray());
    root().roles().add(user);
    for (String prefix : prefixes) {
      root().roles().grantPermission(user, Permission.readWrite(KeyRange.prefix(prefix)));
    }
    root().users().grantRole(user, user);
    return Administration.of(as(user)).rollouts();
  }

  Connection as(String user) {
    return connections.computeIfAbsent(user, name -> store.connect(name, ""));
  }

  Extensions extensions() {
    return store.member().served().useCases().extensions();
  }

  String endpoint() {
    return store.endpoint();
  }

  Connection inEmergency() {
    return connections.computeIfAbsent("", name -> store.connect("root", "&emergency=true"));
  }

  Administration root() {
    return Administration.of(as("root"));
  }

  void protect(String prefix) {
    root().rollouts().requireApproval(new ApprovalRule(prefix, Optional.empty()));
  }

  /** A draft of one key under config/. */
  static Draft draft(String name, String key, String value) {
    return Draft.of(
        name, key.replaceFirst("(config/[^,/]+).*", "$1/"), "", KeyChange.put(key, value));
  }

  static void assertRefused(String text, Executable call) {
    String message = assertThrows(HoldfastException.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }

  @Override
  public void close() throws IOException {
    connections.values().forEach(Connection::close);
    store.close();
  }
}
