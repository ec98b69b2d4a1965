package io.holdfast.config.core.apply;

import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rejection of new values by a target, which is anything built from properties, such as a field
 * or bean.
 *
 * @param title its entry in health checks and reports
 * @param target the name of the target
 * @param names the changed properties that keep their previous values
 * @param reason the reason for the log and the application's observers
 * @param published the reason for the store's status reports, whose readers may not be allowed to
 *     see the values
 */
public record Rejection(
    String title,
    String target,
    Set<String> names,
    String reason,
    String published,
    Inputs inputs) {

  /**
   * The properties that the rejecting field or bean reads. It is validated again when one of them
   * changes.
   */
  public interface Inputs {
    /**
     * Returns the properties that the field or bean reads and that differ between the two
     * snapshots.
     */
    Set<String> changedBetween(Snapshots before, Snapshots after);

    /**
     * Returns whether to retry the rejected values although they have not changed. For example, a
     * new database password works once the database has been updated too.
     */
    default boolean mayAcceptNow() {
      return false;
    }
  }

  /**
   * Returns the name shared by all properties that are rejected together: a list's elements, under
   * every profile. For example, {@code %prod.hosts[1]} gives {@code hosts}.
   */
  static String unit(String name) {
    String plain = ProfileNames.plain(name);
    return ListNames.elements(plain).stream()
        .findFirst()
        .map(ListNames.Element::list)
        .orElse(plain);
  }

  /** Returns whether the property keeps its previous value because of this rejection. */
  public boolean holds(String name) {
    return units().anyMatch(unit(name)::equals);
  }

  Stream<String> units() {
    return names.stream().map(Rejection::unit);
  }

  Rejection alsoHolding(Set<String> more) {
    Set<String> all = new HashSet<>(names);
    all.addAll(more);
    return new Rejection(title, target, all, reason, published, inputs);
  }
}
