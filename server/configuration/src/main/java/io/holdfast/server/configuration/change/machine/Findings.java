package io.holdfast.server.configuration.change.machine;

import io.holdfast.formats.rollout.Evidence;
import java.util.List;

/**
 * The evidence of a rollout: what its selected instances have reported about each changed property,
 * such as that it was applied or overridden. Its size is limited, because the record of an ended
 * rollout keeps it.
 *
 * @param evidence the reports by property and state, with the applied properties last
 * @param unread the properties that no instance has read
 * @param withoutEvidence the instances whose library does not report on properties
 * @param layers the layers that the instances read. The property names can come from any of them,
 *     so they decide who may see these findings
 */
public record Findings(
    List<Finding> evidence,
    Names unread,
    Names withoutEvidence,
    List<String> layers,
    Failure failure) {
  public static final Findings NONE =
      new Findings(List.of(), Names.NONE, Names.NONE, List.of(), Failure.NONE);

  /** The maximum number of {@link Finding} entries in the stored record of a rollout. */
  public static final int STORED_MAX = 20;

  /**
   * The instances that report the same state for a changed property, with the detail text from the
   * first of them.
   */
  public record Finding(String property, Evidence.State state, String detail, Names instances) {}

  /**
   * The versions of a rollback's reason for those who may not see all of it.
   *
   * @param summary the reason without names of instances and without their words; empty if it has
   *     none
   * @param applications the instances' applications; empty if they are unknown, or too many
   * @param headline the reason without its quotation; empty if it has none
   */
  public record Failure(String summary, List<String> applications, String headline, Quote quote) {
    public static final Failure NONE = new Failure("", List.of(), "", Quote.NOTHING);

    public Failure quoting(Quote what, String before) {
      return new Failure(summary, applications, before, what);
    }
  }

  /** What a rollback's reason quotes, which decides who may see it. No webhook gets a quotation. */
  public enum Quote {
    NOTHING,
    /** An instance's report, or the refusal of a write. */
    MESSAGE,
    /** The names of properties, which can come from any layer that an instance reads. */
    PROPERTIES,
    /** A schema's findings, which can depend on any value that the starting user may read. */
    VALUES
  }

  /**
   * Summarizes what the selected instances of a rollout have reported about the changed properties.
   */
  public static Findings of(Run run, List<Instance> chosen, int entriesMax) {
    return new Tally(run, chosen).findings(entriesMax);
  }

  /** Returns only the counts, for a caller who may not see the names. */
  public Findings onlyCounted() {
    return new Findings(
        List.of(), unread.onlyCounted(), withoutEvidence.onlyCounted(), layers, failure);
  }

  Findings with(Failure other) {
    return new Findings(evidence, unread, withoutEvidence, layers, other);
  }
}
