package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.admin.RoleExtension;
import io.holdfast.driver.admin.Roles;
import io.holdfast.driver.admin.TenantUse;
import io.holdfast.driver.admin.Users;
import io.holdfast.driver.rollout.Alerts;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.UnmaskedKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds and deletes all that belongs to an application. Requires root. Used once. */
final class ApplicationParts {
  private final Connection store;
  private final Administration administration;
  private final ApplicationKeys keys;
  private final Consumer<String> warnings;
  private final List<String> schemas;
  private final CoordinationKeys coordination;
  private final List<String> lines = new ArrayList<>();
  private final List<Runnable> steps = new ArrayList<>();

  ApplicationParts(Connection store, ApplicationKeys keys, Consumer<String> warnings) {
    this.store = store;
    this.administration = Administration.of(store);
    this.keys = keys;
    this.warnings = warnings;
    this.coordination = new CoordinationKeys(keys.root(), keys.application());
    this.schemas = keys.ownPrefixes().stream().map(own -> SchemaKey.PREFIX + own).toList();
  }

  /**
   * Returns a line for each part. Roles go after the history, so an interrupted run finds them
   * again.
   */
  List<String> find(boolean keepRevisions) {
    List<String> encrypted = EncryptionCommand.prefixes(administration.encryption().status());
    Rollouts rollouts = administration.rollouts();
    List<String> rules = ApplicationCommand.rulesOf(keys, rollouts.approvalRules());
    rules.stream()
        .filter(keys::isOwn)
        .forEach(rule -> add("approval rule " + rule, () -> rollouts.removeApproval(rule)));
    findKeys(rules.stream().allMatch(keys::isOwn));
    findCoordination();
    rollouts
        .list(keys.target())
        .forEach(
            one ->
                lines.add(
                    (one.state() == Rollout.State.DRAFT ? "draft " : "rollout ") + one.name()));
    steps.add(
        () ->
            rollouts
                .list(keys.target())
                .forEach(one -> rollouts.delete(RolloutCommand.withId(one))));
    administration.alerts().list("").stream()
        .map(Alerts.Alert::layer)
        .filter(keys::isOwn)
        .distinct()
        .forEach(
            layer -> add("alerts of " + layer, () -> administration.alerts().clear(layer, "")));
    WebhookCommand.all(store)
        .forEach(
            (name, hook) ->
                hook.filter(one -> one.target().equals(keys.target()))
                    .ifPresent(
                        one -> add("webhook " + name, () -> WebhookCommand.remove(store, name))));
    steps.add(
        () ->
            administration
                .history()
                .purge(keys.root(), keys.application(), keepRevisions)
                .remaining()
                .forEach(warnings));
    administration.tenants().list().stream()
        .map(TenantUse::tenant)
        .filter(one -> keys.isOwn(one.prefix().asUtf8()))
        .forEach(
            one -> add("tenant " + one.name(), () -> administration.tenants().delete(one.name())));
    findAccess();
    encrypted.stream()
        .filter(keys::isOwn)
        .forEach(
            own ->
                add(
                    "encryption rule " + own,
                    () -> administration.encryption().stop(Bytes.utf8(own))));
    if (!lines.isEmpty()) {
      lines.add(
          "history"
              + (keepRevisions
                  ? ""
                  : ", and the earlier revisions of all keys in the store unless you add --keep-revisions"));
    }
    return lines;
  }

  void delete() {
    steps.forEach(Runnable::run);
  }

  private void add(String line, Runnable step) {
    lines.add(line);
    steps.add(step);
  }

  /** Under a wider approval rule, which stays, only a draft can delete the keys of the layers. */
  private void findKeys(boolean unprotected) {
    List<KeyValue> all = keysUnder(keys.ownPrefixes());
    Map<String, Integer> counts = new TreeMap<>();
    all.forEach(
        pair ->
            counts.merge(
                keys.layerOf(pair.key().asUtf8()).orElse(keys.profilesPrefix()),
                isValue(pair) ? 1 : 0,
                Integer::sum));
    counts.forEach((layer, count) -> lines.add("layer " + layer + " with " + Changes.keys(count)));
    int declarations = keysUnder(schemas).size();
    if (declarations > 0) {
      lines.add("schemas and declared secrets in " + Changes.keys(declarations));
    }
    List<Operation> deletes = new ArrayList<>();
    deletes.add(DeleteRequest.of(KeyRange.single(UnmaskedKeys.of(keys.target()))));
    schemas.forEach(own -> deletes.add(DeleteRequest.of(KeyRange.prefix(own))));
    if (unprotected) {
      keys.ownPrefixes().forEach(own -> deletes.add(DeleteRequest.of(KeyRange.prefix(own))));
    } else if (!all.stream().allMatch(this::isValue)) {
      warnings.accept(
          "the empty folders of the layers stay, because a wider approval rule covers them");
    }
    steps.add(() -> store.txn(new TxnRequest(List.of(), deletes, List.of())));
  }

  private void findCoordination() {
    List<KeyValue> registrations = registrations();
    int count = keysUnder(List.of(coordination.own())).size() + registrations.size();
    if (count > 0) {
      add(
          "locks, elections, jobs and registrations in " + Changes.keys(count),
          () -> {
            store.delete(DeleteRequest.of(KeyRange.prefix(coordination.own())));
            registrations.forEach(one -> store.delete(one.key()));
          });
    }
  }

  private List<KeyValue> registrations() {
    return keysUnder(List.of(coordination.services())).stream()
        .filter(one -> coordination.isInstance(one.key().asUtf8()))
        .toList();
  }

  private boolean isValue(KeyValue pair) {
    return keys.ownLayerOf(pair.key().asUtf8()).isPresent();
  }

  List<KeyChange> deletionsOfValues() {
    return keysUnder(keys.ownPrefixes()).stream()
        .filter(this::isValue)
        .map(
            pair ->
                new KeyChange(pair.key(), Optional.empty(), OptionalLong.of(pair.modRevision())))
        .toList();
  }

  private List<KeyValue> keysUnder(List<String> prefixes) {
    return prefixes.stream()
        .flatMap(prefix -> store.stream(RangeRequest.of(KeyRange.prefix(prefix)).keysOnly()))
        .filter(pair -> CompanionKey.owner(pair.key().toByteArray()).isEmpty())
        .toList();
  }

  /** Counts those that report or have published a schema. Another root may have the same name. */
  long runningInstances() {
    try (Stream<KeyValue> reports =
        store.stream(RangeRequest.of(KeyRange.prefix(ReportKey.prefixOf(keys.application()))))) {
      return Math.max(
          reports.filter(one -> one.value().asUtf8().contains(JsonText.of(keys.target()))).count(),
          keysUnder(List.of(SchemaKey.prefixOf(keys.target()) + "running/")).size());
    }
  }

  /** A role that also serves another purpose only loses its permissions on the application. */
  private void findAccess() {
    Roles roles = administration.roles();
    Set<String> needed = new HashSet<>();
    administration.rollouts().approvalRules().stream()
        .filter(rule -> !keys.isOwn(rule.prefix()))
        .forEach(rule -> rule.approverRole().ifPresent(needed::add));
    administration.tenants().list().stream()
        .map(TenantUse::tenant)
        .filter(one -> !keys.isOwn(one.prefix().asUtf8()))
        .forEach(one -> needed.add(one.owner()));
    List<String> deleted = new ArrayList<>();
    for (Role role :
        roles.list().stream()
            .filter(name -> !name.equals("root"))
            .flatMap(name -> roles.get(name).stream())
            .toList()) {
      List<Permission> own = ownPermissions(role);
      List<Permission> others =
          role.permissions().stream().filter(one -> !own.contains(one)).toList();
      if (others.stream()
          .anyMatch(
              one ->
                  keys.ownPrefixes().stream().map(Bytes::utf8).anyMatch(one.range()::contains))) {
        warnings.accept("the role " + role.name() + " keeps its access through a wider permission");
      }
      if (own.isEmpty()) {
        continue;
      }
      if (!needed.contains(role.name()) && servesNothingElse(role, others)) {
        deleted.add(role.name());
      } else {
        add(
            "permissions of the role " + role.name() + " on the application",
            () -> own.forEach(one -> roles.revokePermission(role.name(), one.range())));
      }
    }
    findUsers(deleted);
    deleted.forEach(role -> add("role " + role, () -> roles.delete(role)));
  }

  private List<Permission> ownPermissions(Role role) {
    List<String> prefixes = new ArrayList<>(schemas);
    prefixes.addAll(keys.ownPrefixes());
    prefixes.add(coordination.own());
    role.permissions().stream()
        .map(one -> one.range().key().asUtf8())
        .filter(coordination::isInstance)
        .forEach(prefixes::add);
    // The keys of reports and assignments do not name the root.
    List<String> byName =
        List.of(ReportKey.prefixOf(keys.application()), Assignment.PREFIX + keys.readers());
    boolean hasNamesake =
        role.permissions().stream()
            .filter(one -> !isWithin(one, prefixes) && !isWithin(one, byName))
            .anyMatch(one -> ("/" + one.range().key().asUtf8()).endsWith("/" + keys.readers()));
    if (!hasNamesake) {
      prefixes.addAll(byName);
    }
    return role.permissions().stream().filter(one -> isWithin(one, prefixes)).toList();
  }

  private boolean servesNothingElse(Role role, List<Permission> others) {
    RoleExtension extension = ExtendedRole.of(administration, role).extension();
    return (role.name() + "-").startsWith(keys.application() + "-")
        && extension.includes().isEmpty()
        && extension.privileges().isEmpty()
        && !extension.forGuests()
        && others.stream()
            .allMatch(
                one ->
                    one.kind() == Permission.Kind.READ
                        && (isWithin(one, keys.shared().ownPrefixes())
                            || isWithin(one, List.of(coordination.services()))));
  }

  private static boolean isWithin(Permission permission, List<String> prefixes) {
    KeyRange range = permission.range();
    return prefixes.stream()
        .map(KeyRange::prefix)
        .anyMatch(own -> own.contains(range.key()) && !range.contains(own.rangeEnd()));
  }

  /**
   * Finds the users that {@code application create} adds for instances. People keep their accounts.
   */
  private void findUsers(List<String> deletedRoles) {
    Users users = administration.users();
    for (String name : users.list()) {
      if ((deletedRoles.contains(name + "-instances")
              || name.startsWith(NewApplication.SERVICE_ACCOUNT))
          && users
              .get(name)
              .filter(user -> !user.roles().isEmpty() && deletedRoles.containsAll(user.roles()))
              .isPresent()) {
        if (!name.startsWith(NewApplication.SERVICE_ACCOUNT)) {
          steps.add(() -> store.put(InstanceUsers.deletedKey(name), ""));
        }
        add("user " + name, () -> users.delete(name));
      }
    }
  }
}
