package io.holdfast.config.core.apply;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Something that is made from properties, and refuses some combinations of their values. */
final class FakeTarget implements Rejection.Inputs {
  /** The step in which a target refuses values. */
  enum Kind {
    CONVERTER,
    SETTER,
    /** A setter that may accept the same values later. */
    PASSWORD,
    REFRESHED_BEAN,
    /** A bean that was created during the change, and gets the values when it is concluded. */
    LATE_BEAN
  }

  final String name;
  final Kind kind;
  final Set<String> inputs;
  Predicate<Map<String, String>> isValid;

  /** The values that it works with. */
  Map<String, String> values = Map.of();

  FakeTarget(String name, Kind kind, Set<String> inputs, Predicate<Map<String, String>> isValid) {
    this.name = name;
    this.kind = kind;
    this.inputs = inputs;
    this.isValid = isValid;
  }

  /** The loop uses a store only as a key, and a real one would open a connection. */
  static Snapshots snapshots(ConfigSnapshot snapshot) {
    return new Snapshots(Collections.singletonMap(null, snapshot));
  }

  /** Returns the next revision, in which an empty text deletes a property. */
  static Snapshots changed(Snapshots before, Map<String, String> texts) {
    long revision = before.revision() + 1;
    Map<String, Optional<StoredProperty>> changes = new TreeMap<>();
    texts.forEach(
        (name, text) ->
            changes.put(
                name,
                text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new StoredProperty(text, name, revision))));
    return snapshots(before.of(null).with(revision, changes));
  }

  static Map<String, String> read(Snapshots snapshots, Iterable<String> names) {
    Map<String, String> texts = new TreeMap<>();
    for (String name : names) {
      snapshots.of(null).property(name).ifPresent(one -> texts.put(name, one.value()));
    }
    return texts;
  }

  static Map<String, String> readAll(Snapshots snapshots) {
    return read(snapshots, snapshots.of(null).listedNames());
  }

  Map<String, String> read(Snapshots snapshots) {
    return read(snapshots, inputs);
  }

  /** The application has started without any property, so that is always valid. */
  boolean accepts(Snapshots snapshots) {
    Map<String, String> offered = read(snapshots);
    return offered.isEmpty() || isValid.test(offered);
  }

  Set<String> among(Set<String> names) {
    Set<String> own = new TreeSet<>(names);
    own.retainAll(inputs);
    return own;
  }

  Rejection rejection(Set<String> changed) {
    return new Rejection(name, name, among(changed), "logged " + name, "published " + name, this);
  }

  @Override
  public Set<String> changedBetween(Snapshots before, Snapshots after) {
    return among(before.changedIn(after));
  }

  @Override
  public boolean mayAcceptNow() {
    return kind == Kind.PASSWORD;
  }

  @Override
  public String toString() {
    return name + " " + kind + " " + inputs;
  }
}
