package io.holdfast.config.inject;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.PropertyChange;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.Secrets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Hides in events the values that only the application knows to be secret: those that a mapping
 * declares as {@code Secret}, and those that a secret refers to with an expression.
 */
final class HiddenValues {
  private final LiveValues values;

  /**
   * The secret properties whose value contains a {@code ${...}} expression. Used by the thread that
   * applies changes.
   */
  private final Set<ValuePoint> expressions = new HashSet<>();

  /**
   * The properties whose values are omitted from change events; read by the observers' thread. None
   * is ever removed, because a later event also contains the previous value.
   */
  private final Set<String> hidden = ConcurrentHashMap.newKeySet();

  private boolean scanned;

  HiddenValues(LiveValues values) {
    this.values = values;
  }

  /** Before the first change, finds the secrets that refer to other properties. */
  void prepare() {
    if (!scanned) {
      scanned = true;
      values.reader().config().getPropertyNames().forEach(this::followExpression);
    }
  }

  private void followExpression(String name) {
    if (Secrets.isName(name) && RawValues.hasExpression(values.reader().config(), name)) {
      ValuePoint point = ValuePoint.Property.anyValueOf(name);
      expressions.add(point);
      values.trace(point);
    }
  }

  /**
   * Updates the set of properties whose values are omitted from change events. It adds the changed
   * properties that the application declares as secret, and those that a secret now refers to with
   * an expression. Call it after the new values have been read for injection.
   */
  void update(Set<String> changed) {
    for (String name : changed) {
      followExpression(name);
      if (values.reader().isDeclaredSecret(name)) {
        hidden.add(name);
      }
    }
    values.readPending();
    expressions.forEach(point -> hidden.addAll(values.madeFrom(point)));
  }

  ConfigChanged hideIn(ConfigChanged change) {
    if (change.names().stream().noneMatch(this::isHidden)) {
      return change;
    }
    Map<String, PropertyChange> changes = new HashMap<>(change.changes());
    changes.replaceAll(
        (name, one) ->
            isHidden(name)
                ? new PropertyChange(Optional.empty(), Optional.empty(), one.source(), true)
                : one);
    return new ConfigChanged(change.revision(), change.names(), changes);
  }

  /** Returns whether a property's value is hidden, ignoring any profile prefix in its name. */
  private boolean isHidden(String name) {
    return hidden.contains(ProfileNames.plain(name));
  }
}
