package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.LayerAlerts;
import io.holdfast.server.configuration.change.LayerAlerts.Alert;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records, lists and clears firing alerts. */
public record AlertUseCases(StepRunner steps, Worker urgent) {
  private static final SparseLog WARNINGS =
      SparseLog.of(System.getLogger(AlertUseCases.class.getName()));
  private static final KeyRange ALL = KeyRange.prefix(LayerAlerts.PREFIX);

  /**
   * The default lifetime of an alert. It is longer than Alertmanager's default repeat_interval and
   * group_interval together.
   */
  private static final Duration TTL_DEFAULT = Duration.ofHours(5);

  private static final Duration TTL_MAX = Duration.ofDays(7);
  private static final int LAYERS_OF_USER_MAX = 1_000;
  private static final int LAYERS_OF_APPLICATION_MAX = 32;
  private static final int LISTED_MAX = 1_000;
  private static final int NAME_CHARS_MAX = 100;
  private static final int SUMMARY_CHARS_MAX = 200;

  /** An alert as its sender describes it. */
  public record Firing(String fingerprint, String name, String summary) {}

  /** The firing and resolved alerts of one layer in one notification. */
  public record Report(String layer, List<Firing> firing, Set<String> resolved, long ttlSeconds) {}

  /**
   * A recorded alert.
   *
   * @param ignored whether the alert concerns at least one rollout in progress, and each of those
   *     was started with the option to ignore it
   */
  public record Listed(String layer, String user, Alert alert, boolean ignored) {}

  /**
   * Stores the firing alerts of a notification and removes the resolved ones. Returns the user's
   * alerts for the layer. It runs with priority, because the abort of a rollout waits for it.
   */
  public CompletionStage<Response<List<Listed>>> report(Requester who, Report report) {
    if (report.ttlSeconds < 0 || report.ttlSeconds > TTL_MAX.toSeconds()) {
      throw Change.invalid("the time to live of an alert can be up to 7 days");
    }
    ApplicationKeys layer = RolloutKeys.parseTarget(report.layer);
    return steps.take(
        urgent, reader -> report(reader, steps.permissions(who.caller()), layer, report));
  }

  private StepRunner.Attempt<List<Listed>> report(
      RolloutReader reader, Permissions permissions, ApplicationKeys layer, Report report) {
    FiringAlerts stored = new FiringAlerts(steps, reader);
    LayerAlerts none =
        new LayerAlerts(layer.target(), permissions.user(), reach(permissions, layer), List.of());
    Optional<LayerAlerts> before = stored.find(none.key());
    LayerAlerts after =
        none.with(merged(before.map(LayerAlerts::alerts).orElse(List.of()), report)).limited();
    Transaction transaction = new Transaction(reader).replace(after.key(), after.value());
    if (before.isEmpty() && after.alerts().isEmpty()) {
      return steps.nothing(reader, List.of());
    } else if (before.isEmpty()) {
      makeRoom(stored, after, transaction);
    }
    return steps
        .urgent()
        .write(permissions.elevated(false), transaction, listed(stored, after).toList());
  }

  /**
   * Returns the layers whose rollouts the caller's alerts may abort. An empty list stands for all
   * layers of the application. Throws if the caller may abort none.
   */
  private static List<String> reach(Permissions permissions, ApplicationKeys layer) {
    ApplicationKeys application = layer.withoutProfile();
    boolean reports = permissions.mayWriteReports(application);
    Predicate<String> mayAbort =
        prefix ->
            permissions.may(KeyRange.prefix(prefix), AccessKind.WRITE)
                || (reports && permissions.may(KeyRange.prefix(prefix), AccessKind.READ));
    if (application.ownPrefixes().stream().allMatch(mayAbort)
        || (reports && !permissions.mayReadSome(application.ownPrefixes()))) {
      return List.of();
    }
    List<String> layers =
        Stream.of(layer.target(), application.target()).distinct().filter(mayAbort).toList();
    if (layers.isEmpty()) {
      throw unrecorded(layer.target(), permissions.denied());
    }
    return layers;
  }

  private static StoreException unrecorded(String layer, StoreException cause) {
    WARNINGS.say(
        () ->
            "an alert for "
                + Texts.shortened(layer)
                + " was not recorded, and blocks no rollout: "
                + cause.getMessage());
    return cause;
  }

  /**
   * Adds a notification's firing alerts to the stored ones, and removes the resolved ones. Stored
   * alerts stay first in the list, and keep their start time.
   */
  private List<Alert> merged(List<Alert> known, Report report) {
    long now = steps.nowMillis();
    long expires =
        now
            + (report.ttlSeconds == 0 ? TTL_DEFAULT : Duration.ofSeconds(report.ttlSeconds))
                .toMillis();
    Map<String, Alert> alerts = new LinkedHashMap<>();
    known.forEach(one -> alerts.put(one.fingerprint(), one));
    report.resolved.forEach(one -> alerts.remove(Texts.shortened(one)));
    for (Firing one : report.firing) {
      alerts.compute(
          Texts.shortened(one.fingerprint),
          (fingerprint, former) ->
              new Alert(
                  fingerprint,
                  Texts.shortened(one.name, NAME_CHARS_MAX),
                  Texts.shortened(one.summary, SUMMARY_CHARS_MAX),
                  former == null ? now : former.sinceMillis(),
                  expires,
                  former == null ? List.of() : former.ignoredBy()));
    }
    return List.copyOf(alerts.values());
  }

  /**
   * Enforces the limits on the number of layers for which one user can have alerts, before another
   * layer is added. If a limit is reached, it deletes the user's keys whose alerts have all
   * expired, and throws if that is not enough.
   */
  private static void makeRoom(FiringAlerts stored, LayerAlerts added, Transaction transaction) {
    ApplicationKeys application = ApplicationKeys.of(added.layer()).withoutProfile();
    String suffix = LayerAlerts.suffixOf(added.user());
    List<Key> own =
        stored
            .reader()
            .names(ALL)
            .filter(key -> key.toString().endsWith(suffix))
            .collect(Collectors.toCollection(ArrayList::new));
    Predicate<Key> related = key -> FiringAlerts.belongsTo(key, application);
    Predicate<List<Key>> isFull =
        keys ->
            keys.size() >= LAYERS_OF_USER_MAX
                || keys.stream().filter(related).count() >= LAYERS_OF_APPLICATION_MAX;
    if (isFull.test(own)) {
      List<Key> expired = own.stream().filter(stored::hasExpired).toList();
      expired.forEach(key -> transaction.replace(key, Optional.empty()));
      own.removeAll(Set.copyOf(expired));
    }
    if (isFull.test(own)) {
      throw unrecorded(
          added.layer(),
          Change.invalid(
              "one user can report alerts for 1,000 layers, and for 32 of one application;"
                  + " clear some with holdfast alert clear"));
    }
  }

  private static Stream<Listed> listed(FiringAlerts stored, LayerAlerts all) {
    List<String> runs = stored.activeFor(all).stream().map(Rollout::run).map(Run::id).toList();
    return all.alerts().stream()
        .map(
            one ->
                new Listed(
                    all.layer(),
                    all.user(),
                    one,
                    !runs.isEmpty() && one.ignoredBy().containsAll(runs)));
  }

  /**
   * Lists the firing alerts that the caller may see, filtered by the layer that they concern and by
   * the alert's name. An empty {@code layer} or {@code name} turns that filter off.
   */
  public CompletionStage<Response<List<Listed>>> list(Requester who, String layer, String name) {
    return steps.read(
        steps.workerOf(who),
        reader -> {
          FiringAlerts stored = new FiringAlerts(steps, reader);
          return visible(stored, steps.permissions(who.caller()), layer)
              .flatMap(all -> listed(stored, all))
              .filter(one -> name.isEmpty() || one.alert.name().equals(name))
              .limit(LISTED_MAX)
              .toList();
        });
  }

  private static Stream<LayerAlerts> visible(
      FiringAlerts stored, Permissions permissions, String layer) {
    if (layer.isEmpty()) {
      return stored.in(List.of(ALL), one -> FiringAlerts.maySee(permissions, one));
    }
    ApplicationKeys application = RolloutKeys.parseTarget(layer).withoutProfile();
    return stored.in(
        LayerAlerts.concerning(application, List.of(layer)),
        one -> FiringAlerts.belongsTo(one, application) && FiringAlerts.maySee(permissions, one));
  }

  /**
   * Removes the alerts that {@link #list} finds and whose layer the caller may write, and returns
   * them.
   */
  public CompletionStage<Response<List<Listed>>> clear(Requester who, String layer, String name) {
    ApplicationKeys checked = RolloutKeys.parseTarget(layer);
    return steps.take(
        who, reader -> clear(reader, steps.permissions(who.caller()), checked.target(), name));
  }

  private StepRunner.Attempt<List<Listed>> clear(
      RolloutReader reader, Permissions permissions, String layer, String name) {
    FiringAlerts stored = new FiringAlerts(steps, reader);
    Predicate<Alert> named = one -> name.isEmpty() || one.name().equals(name);
    List<LayerAlerts> found =
        visible(stored, permissions, layer)
            .filter(all -> all.alerts().stream().anyMatch(named))
            .toList();
    Transaction transaction = new Transaction(reader);
    List<Listed> cleared = new ArrayList<>();
    for (LayerAlerts all : found) {
      if (all.user().equals(permissions.user())
          || permissions.may(KeyRange.prefix(all.layer()), AccessKind.WRITE)) {
        listed(stored, all).filter(one -> named.test(one.alert)).forEach(cleared::add);
        transaction.replace(
            all.key(), all.with(all.alerts().stream().filter(named.negate()).toList()).value());
      }
    }
    if (found.isEmpty()
        && (permissions.may(KeyRange.prefix(layer), AccessKind.WRITE)
            || permissions.mayWriteReports(ApplicationKeys.of(layer).withoutProfile()))) {
      return steps.nothing(reader, List.of());
    } else if (cleared.isEmpty()) {
      throw permissions.denied();
    }
    return steps.write(
        permissions.elevated(false), transaction, cleared.stream().limit(LISTED_MAX).toList());
  }
}
