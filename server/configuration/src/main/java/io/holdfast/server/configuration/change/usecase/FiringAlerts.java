package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.LayerAlerts;
import io.holdfast.server.configuration.change.LayerAlerts.Alert;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The alerts that are firing at one revision, and what they mean for the start of a rollout. */
record FiringAlerts(StepRunner steps, RolloutReader reader) {

  Optional<LayerAlerts> find(Key key) {
    return reader.pair(key).flatMap(pair -> LayerAlerts.read(pair, steps.nowMillis()));
  }

  /** Whether a key has no alert that is still firing. */
  boolean hasExpired(Key key) {
    return WorkMeter.part(() -> find(key).flatMap(LayerAlerts::value).isEmpty());
  }

  /**
   * Returns the alerts stored in the given key ranges, one element for each key that {@code wanted}
   * accepts. A key's value is read only when the stream reaches it.
   */
  Stream<LayerAlerts> in(List<KeyRange> ranges, Predicate<Key> wanted) {
    return ranges.stream().flatMap(reader::names).filter(wanted).flatMap(key -> find(key).stream());
  }

  static boolean belongsTo(Key key, ApplicationKeys application) {
    return layerOf(key).withoutProfile().equals(application);
  }

  private static ApplicationKeys layerOf(Key key) {
    String layer = LayerAlerts.layerOf(key.toString());
    return ApplicationKeys.of(layer.endsWith("/") ? layer : layer + "/");
  }

  /** Returns the rollouts in progress that these alerts concern. */
  List<Rollout> activeFor(LayerAlerts alerts) {
    return steps
        .activeChanging(reader, Reach.ownerOf(alerts.layer()))
        .map(RolloutReader.Stored::rollout)
        .filter(alerts::blocks)
        .toList();
  }

  /**
   * Refuses to start a staged rollout while an alert for its application is firing.
   *
   * <p>An alert that arrives concurrently is not missed. If it is stored first, a condition that
   * this method adds to the start's transaction fails. If it is stored later, it finds the rollout
   * in progress and aborts it.
   *
   * @param ignore whether to start despite the firing alerts, which then do not abort this rollout
   * @return the requester, marked for the audit log if alerts were ignored
   */
  Requester admit(Requester who, Rollout started, boolean ignore, Transaction transaction) {
    List<KeyRange> ranges =
        started.isWide()
            ? List.of(KeyRange.prefix(LayerAlerts.PREFIX + started.target()))
            : LayerAlerts.concerning(started.place(), started.draft().layers());
    Set<ApplicationKeys> owners = started.reach().owners();
    ranges.forEach(range -> transaction.unlessWrittenSince(range, reader.revision()));
    List<LayerAlerts> blocking =
        in(ranges, key -> owners.contains(layerOf(key).withoutProfile()))
            .filter(one -> one.blocks(started) && !one.alerts().isEmpty())
            .toList();
    if (blocking.isEmpty()) {
      return who;
    }
    if (!ignore) {
      throw refusal(blocking);
    }
    for (LayerAlerts one : blocking) {
      List<String> running = activeFor(one).stream().map(other -> other.run().id()).toList();
      List<Alert> marked = new ArrayList<>();
      for (Alert alert : one.alerts()) {
        Stream<String> kept = alert.ignoredBy().stream().filter(running::contains);
        marked.add(alert.ignoredBy(Stream.concat(kept, Stream.of(started.run().id())).toList()));
      }
      transaction.replace(one.key(), one.with(marked).value());
    }
    return who.as(audited(who.caller()), who.exemptions());
  }

  private static Caller audited(Caller caller) {
    return caller.from(caller.origin().marked("+ignore-alerts"));
  }

  private static StoreException refusal(List<LayerAlerts> blocking) {
    int others = blocking.stream().mapToInt(one -> one.alerts().size()).sum() - 1;
    return new StoreException(
        EtcdError.ROLLOUT_STATE,
        "the alert "
            + blocking.get(0).alerts().get(0).name()
            + (others == 0 ? " is" : " and " + others + " more are")
            + " firing for "
            + Texts.shortened(blocking.get(0).layer())
            + "; wait until it is resolved, or see holdfast alert list. To roll out its fix, use"
            + " --ignore-alerts, or publish without stages");
  }

  /**
   * Whether the caller may see the alerts in a key. They may if they reported them, may write the
   * application's base layer, or may read some key that the alerts concern.
   */
  static boolean maySee(Permissions permissions, Key key) {
    ApplicationKeys layer = layerOf(key);
    ApplicationKeys application = layer.withoutProfile();
    return key.equals(LayerAlerts.key(layer.target(), permissions.user()))
        || permissions.may(KeyRange.prefix(application.target()), AccessKind.WRITE)
        || permissions.mayReadSome(
            layer.equals(application) ? application.ownPrefixes() : List.of(layer.target()));
  }
}
