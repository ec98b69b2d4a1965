package io.holdfast.driver.admin;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import java.util.List;

/**
 * Asks the store what a change would do. The store runs the checks of the write itself, and writes
 * nothing. Thread-safe.
 *
 * <pre>{@code
 * List<KeyChange> changes = List.of(KeyChange.put("config/shop/pool/size", "20"));
 * Preview preview = administration.previews().preview(List.of(changes), Preview.Options.DEFAULT);
 * preview.refusals().forEach(one -> System.err.println(one.key() + ": " + one.message()));
 * }</pre>
 *
 * <p>A preview needs only read permission, and shows nothing that the user may not read. Both
 * methods throw {@link HoldfastException} with state {@code 0A000} if the member has no previews.
 */
public interface Previews {
  /**
   * Returns what {@link Rollouts#apply} or {@link Rollouts#create} would do with each list of
   * changes, in this order. A list that exceeds the size limits of those methods is reported as a
   * finding, not as an exception.
   */
  Preview preview(List<List<KeyChange>> revisions, Preview.Options options);

  /** Returns what publishing a stored draft would do now. */
  Preview ofDraft(String name, Plan.Options options);
}
