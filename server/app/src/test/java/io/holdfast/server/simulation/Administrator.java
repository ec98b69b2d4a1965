package io.holdfast.server.simulation;

import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.Response;
import io.holdfast.server.tenant.TenantUseCases;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Changes users, roles, what they include, and tenants, one thing after the other, and remembers
 * from when to when each state of them may have been in force. Stops when it cannot tell what
 * became of a change: it may take effect at any time from then on.
 */
final class Administrator {
  private static final io.holdfast.server.auth.Caller AS_CLUSTER =
      io.holdfast.server.auth.Caller.CLUSTER;
  static final List<String> USERS = List.of("ann", "ben", "eve");
  static final List<String> ROLES = List.of(AccessModel.GUEST, "r1", "r2", "r3");
  static final List<String> KEYS = List.of("k1", "k2", "k3");
  private static final String TENANT = "team";
  private static final AccessKind[] KINDS = AccessKind.values();

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Caller caller;
  private final List<Epoch> epochs = new ArrayList<>();
  private boolean stopped;
  private boolean uncertain;
  private int changes;

  /** A state that was in force at some time between two moments, for all that is known outside. */
  private static final class Epoch {
    private final AccessModel model;
    private final long fromNanos;
    private long toNanos = Long.MAX_VALUE;

    Epoch(AccessModel model, long fromNanos) {
      this.model = model;
      this.fromNanos = fromNanos;
    }
  }

  /** A call that changes something, and what it changes in the model. */
  private record Change(
      Function<Member, CompletionStage<Response<Void>>> call, AccessModel after) {}

  Administrator(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.caller = new Caller(cluster, random);
  }

  /** Adds users and roles, turns users on, and begins to change them. */
  void start(Runnable begun) {
    List<Function<AuthService, CompletionStage<Response<Void>>>> calls = new ArrayList<>();
    calls.add(auth -> auth.userAdd(AS_CLUSTER, "root", "", true));
    calls.add(auth -> auth.userGrantRole(AS_CLUSTER, "root", "root"));
    USERS.forEach(user -> calls.add(auth -> auth.userAdd(AS_CLUSTER, user, "", true)));
    ROLES.forEach(role -> calls.add(auth -> auth.roleAdd(AS_CLUSTER, role)));
    calls.add(auth -> auth.enable(AS_CLUSTER));
    setUp(calls, begun);
  }

  /** Each is repeated until it is certain: nothing here is ever taken back. */
  private void setUp(
      List<Function<AuthService, CompletionStage<Response<Void>>>> calls, Runnable begun) {
    if (calls.isEmpty()) {
      AccessModel first = AccessModel.of(Set.copyOf(USERS), Set.copyOf(ROLES));
      epochs.add(new Epoch(first, cluster.timeline().now()));
      begun.run();
      changeLater();
      return;
    }
    caller.call(
        member -> calls.get(0).apply(member.auth()),
        (response, failure) -> {
          boolean done = failure == null || isRefused(failure, error -> isThere(error));
          cluster
              .timeline()
              .after(
                  Timeline.SECOND / 10,
                  () -> setUp(done ? calls.subList(1, calls.size()) : calls, begun));
        });
  }

  private static boolean isThere(EtcdError error) {
    return error == EtcdError.USER_NAME_ALREADY_EXISTS
        || error == EtcdError.ROLE_NAME_ALREADY_EXISTS;
  }

  private static boolean isRefused(Throwable failure, Predicate<EtcdError> reason) {
    return failure instanceof StoreException refusal && reason.test(refusal.error());
  }

  void stop() {
    stopped = true;
  }

  int changes() {
    return changes;
  }

  /** The state in force, if it is known. */
  AccessModel last() {
    return uncertain ? null : epochs.get(epochs.size() - 1).model;
  }

  /** Whether a state that may have been in force between two moments is as asked. */
  boolean mayHaveBeen(long fromNanos, long toNanos, Predicate<AccessModel> asked) {
    return epochs.stream()
        .filter(epoch -> epoch.fromNanos <= toNanos && epoch.toNanos >= fromNanos)
        .anyMatch(epoch -> asked.test(epoch.model));
  }

  private void changeLater() {
    cluster
        .timeline()
        .after(
            random.nextLong(Timeline.SECOND),
            () -> {
              if (!stopped) {
                make(next());
              }
            });
  }

  private void make(Change change) {
    Epoch before = epochs.get(epochs.size() - 1);
    Epoch after = new Epoch(change.after(), cluster.timeline().now());
    epochs.add(after);
    caller.call(
        change.call(),
        (response, failure) -> {
          long now = cluster.timeline().now();
          if (failure == null) {
            before.toNanos = now;
            changes++;
            changeLater();
          } else if (failure instanceof StoreException) {
            epochs.remove(after);
            changeLater();
          } else {
            uncertain = true;
          }
        });
  }

  private Change next() {
    AccessModel now = epochs.get(epochs.size() - 1).model;
    String user = any(USERS);
    String role = any(ROLES);
    String other = any(ROLES);
    String key = any(KEYS);
    AccessKind kind = KINDS[random.nextInt(KINDS.length)];
    KeyRange range = KeyRange.single(Translation.bytes(key));
    return switch (random.nextInt(11)) {
      case 0, 1 ->
          change(
              auth -> auth.roleGrantPermission(AS_CLUSTER, role, new Permission(range, kind)),
              now,
              after -> after.permissions().get(role).put(key, kind));
      case 2 ->
          change(
              auth -> auth.roleRevokePermission(AS_CLUSTER, role, range),
              now,
              after -> after.permissions().get(role).remove(key));
      case 3, 4 ->
          change(
              auth -> auth.userGrantRole(AS_CLUSTER, user, role),
              now,
              after -> after.rolesOf().get(user).add(role));
      case 5 ->
          change(
              auth -> auth.userRevokeRole(AS_CLUSTER, user, role),
              now,
              after -> after.rolesOf().get(user).remove(role));
      case 6 ->
          change(
              auth -> auth.roleInclude(AS_CLUSTER, role, other),
              now,
              after -> {
                // A circle would be refused, and then nothing is changed.
                if (!now.reaches(other, role)) {
                  after.includes().get(role).add(other);
                }
              });
      case 7 ->
          change(
              auth -> auth.roleExclude(AS_CLUSTER, role, other),
              now,
              after -> after.includes().get(role).remove(other));
      case 8 ->
          new Change(
              member -> member.extensions().get(TenantUseCases.class).set(AS_CLUSTER, tenant(role)),
              now);
      case 9 ->
          new Change(
              member -> member.extensions().get(TenantUseCases.class).delete(AS_CLUSTER, TENANT),
              now);
      default ->
          new Change(
              member ->
                  now.enabled()
                      ? member.auth().disable(AS_CLUSTER)
                      : member.auth().enable(AS_CLUSTER),
              now.copy(!now.enabled()));
    };
  }

  /** Whose keys they are, and how many there may be, changes nothing about who may read them. */
  private Tenant tenant(String owner) {
    TenantQuotas quotas = new TenantQuotas(1 + random.nextLong(KEYS.size()), 0, 0, 0, 0);
    return new Tenant(TENANT, Key.of("k"), owner, quotas, random.nextLong(10));
  }

  private static Change change(
      Function<AuthService, CompletionStage<Response<Void>>> call,
      AccessModel now,
      Consumer<AccessModel> change) {
    AccessModel after = now.copy(now.enabled());
    change.accept(after);
    return new Change(member -> call.apply(member.auth()), after);
  }

  private String any(List<String> names) {
    return names.get(random.nextInt(names.size()));
  }

  /** Users and roles as a member has them, in the model's words. */
  static CompletionStage<AccessModel> stateOf(Member member) {
    AccessModel found = AccessModel.of(Set.copyOf(USERS), Set.copyOf(ROLES));
    AuthService auth = member.auth();
    CompletionStage<?> all = auth.status();
    for (String user : USERS) {
      all =
          all.thenCombine(
              auth.userRoles(AS_CLUSTER, user),
              (before, roles) -> found.rolesOf().get(user).addAll(roles.body()));
    }
    for (String role : ROLES) {
      all =
          all.thenCombine(
                  auth.roleExtension(AS_CLUSTER, role),
                  (before, extension) ->
                      found.includes().get(role).addAll(extension.body().includes()))
              .thenCombine(
                  auth.rolePermissions(AS_CLUSTER, role),
                  (before, permissions) -> {
                    permissions
                        .body()
                        .forEach(
                            held ->
                                found
                                    .permissions()
                                    .get(role)
                                    .put(Translation.text(held.range().start()), held.kind()));
                    return before;
                  });
    }
    return all.thenApply(done -> found.copy(auth.isEnabled()));
  }
}
