package io.holdfast.server.configuration.check.instance;

import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.application.PropertyTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a running instance reports about its properties, such as which it has applied or rejected.
 *
 * @param others the state of each stored property that is not in {@code listed}; empty if unknown
 * @param hasStates whether the report has per-property states. It has none if the client library is
 *     of an earlier release, or the instance is still starting
 */
public record Claims(
    Map<String, Evidence> listed,
    Optional<State> others,
    boolean hasStates,
    List<Rejection> rejected,
    List<String> restartRequired) {
  private static final int ENTRY_BYTES = 150;
  private static final Verdict PENDING = new Verdict("pending", "");
  private static final Verdict IGNORED =
      new Verdict(State.OVERRIDDEN.label(), "the settings that the instance has started with");
  private static final Verdict RECEIVED = new Verdict("received", "");

  /** A bean, field or other component that has rejected new values and kept its previous ones. */
  public record Rejection(String target, String reason) {}

  /** The state of one property on one instance. */
  public record Verdict(String state, String detail) {}

  /** Whether the instance has received the value that the caller sees. */
  enum Delivery {
    PENDING,
    RECEIVED,
    /** The instance may have another value, from a layer that the caller cannot read. */
    UNCERTAIN
  }

  /**
   * Returns a property's state on the instance, such as applied or pending. For a deleted property,
   * returns empty unless the instance has rejected the deletion or needs a restart for it.
   *
   * @param source where the property is stored; empty if it was deleted
   * @param delivery whether the instance has received the stored value
   */
  Optional<Verdict> stateOf(String name, Optional<PropertyTable.Source> source, Delivery delivery) {
    Optional<Verdict> reported = reportedState(name, source, delivery);
    return hasStates && delivery == Delivery.PENDING ? reported.map(outdated -> PENDING) : reported;
  }

  private Optional<Verdict> reportedState(
      String name, Optional<PropertyTable.Source> source, Delivery delivery) {
    Optional<Evidence> said = Optional.ofNullable(listed.get(name));
    Optional<State> state = said.map(Evidence::state);
    String detail = said.map(Evidence::detail).orElse("");
    // Earlier releases of the client library report a rejection only as text, not as the state of a
    // property. So search each rejection's text for the property's name, or for the key of the
    // document that sets the property.
    if (state.equals(Optional.of(State.REJECTED)) || !hasStates || source.isEmpty()) {
      Optional<String> reason = reasonFor(name, source);
      if (reason.isPresent()) {
        return Optional.of(new Verdict(State.REJECTED.label(), reason.get()));
      }
    }
    if (source.isPresent() && LocalProperties.isSetting(name)) {
      return Optional.of(IGNORED);
    }
    if (restartRequired.contains(name) && (said.isEmpty() || !hasStates)) {
      return Optional.of(new Verdict(State.STARTUP.label(), detail));
    } else if (source.isEmpty()) {
      return state.filter(State.STARTUP::equals).map(one -> new Verdict(one.label(), detail));
    } else if (delivery == Delivery.PENDING) {
      return Optional.of(PENDING);
    }
    return Optional.of(
        state
            .or(() -> others)
            .filter(
                one ->
                    (one != State.APPLIED && one != State.UNCHANGED)
                        || delivery == Delivery.RECEIVED)
            .map(one -> new Verdict(one.label(), one == State.APPLIED ? "" : detail))
            .orElse(RECEIVED));
  }

  private Optional<String> reasonFor(String name, Optional<PropertyTable.Source> source) {
    List<String> words =
        Stream.concat(Stream.of(name), source.map(PropertyTable.Source::key).stream()).toList();
    return rejected.stream()
        .filter(
            one ->
                words.stream()
                    .anyMatch(word -> mentions(one.target, word) || mentions(one.reason, word)))
        .map(Rejection::reason)
        .findFirst();
  }

  /**
   * Whether a text contains a property name as a whole, and not just as part of a longer one. A
   * period may follow it.
   */
  private static boolean mentions(String text, String name) {
    WorkMeter.spend(text.length());
    for (int at = text.indexOf(name);
        at >= 0 && at < text.length();
        at = text.indexOf(name, at + 1)) {
      WorkMeter.spend(name.length());
      int end = at + name.length();
      boolean continues =
          isInName(text, end) || (text.startsWith(".", end) && isInName(text, end + 1));
      if (!continues && !isInName(text, at - 1) && !text.startsWith(".", at - 1)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isInName(String text, int index) {
    return index >= 0
        && index < text.length()
        && (Character.isLetterOrDigit(text.charAt(index)) || "_-".indexOf(text.charAt(index)) >= 0);
  }

  /** Returns an estimate of the memory that the listed properties take. */
  long listedBytes() {
    return listed.values().stream()
        .mapToLong(one -> ENTRY_BYTES + 2L * (one.property().length() + one.detail().length()))
        .sum();
  }
}
