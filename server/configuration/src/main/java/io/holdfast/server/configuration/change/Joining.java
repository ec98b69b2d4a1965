package io.holdfast.server.configuration.change;

import io.holdfast.formats.rollout.Assignment;
import java.util.List;

/**
 * The request of a starting application instance to take part in a rollout. The instance sends it
 * before it reads its configuration.
 *
 * @param labels each as {@code name=value}
 * @param prefixes the layers that it reads
 * @param lease the ID of the lease to which the instance attaches its status report
 */
public record Joining(
    String application,
    String id,
    String name,
    List<String> labels,
    List<String> prefixes,
    List<String> profiles,
    long lease) {
  /** Throws INVALID_ROLLOUT if the application, ID, lease or a label is invalid. */
  public Joining {
    if (application.isEmpty()
        || !Assignment.ID.matcher(id).matches()
        || lease == 0
        || !labels.stream().allMatch(label -> label.contains("="))) {
      throw Change.invalid(
          "expected an application, an ID of up to 32 hexadecimal digits, a lease, and labels as"
              + " name=value");
    }
  }
}
