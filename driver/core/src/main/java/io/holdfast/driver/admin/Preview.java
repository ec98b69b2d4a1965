package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.rollout.KeyChange;
import java.util.List;
import java.util.Optional;

/**
 * The predicted outcome of writing one or more lists of key changes, each as one revision.
 *
 * @param revision the store revision that the changes were compared with
 * @param writes the effect on the key of each change, in the order of the request
 * @param plan the properties that change. Its notes also say what could not be checked
 * @param findings every reason why the store would refuse the changes, and every warning, in the
 *     order of the lists
 * @param usage an opaque record of the quota usage of these and earlier changes, for {@link
 *     Options#after}
 */
public record Preview(
    long revision, List<Write> writes, Plan plan, List<Finding> findings, Bytes usage) {
  public Preview {
    writes = List.copyOf(writes);
    findings = List.copyOf(findings);
  }

  /** Returns the findings for which the store would refuse a revision. */
  public List<Finding> refusals() {
    return findings.stream().filter(Finding::refusal).toList();
  }

  /**
   * The predicted effect of a change on one key.
   *
   * @param revision the index of the list of changes in the request, from 0; not a store revision
   * @param secret whether its present and new values must be masked in human-readable output
   */
  public record Write(int revision, Bytes key, Action action, boolean secret) {}

  /** What happens to a key. */
  public enum Action {
    CREATE,
    UPDATE,
    DELETE,
    /** The key already has this value, or is already absent. */
    NONE,
    /** The effect is not disclosed, because the user may not read the key. */
    UNKNOWN
  }

  /**
   * A reason why the store would refuse the previewed changes, or a warning about them.
   *
   * @param refusal true if the store would refuse the changes; false for a warning
   * @param revision which of the previewed lists of changes it concerns, counted from 0; not a
   *     store revision
   * @param key the key that it concerns, or the key prefix of a layer, approval rule or tenant;
   *     empty if it concerns the whole list of changes
   * @param property the name of the property; empty unless it concerns one property
   * @param message names the cause, and never contains a value
   */
  public record Finding(
      Kind kind, boolean refusal, int revision, String key, String property, String message) {}

  /** The cause of a finding. A kind that this driver does not know is {@link #OTHER}. */
  public enum Kind {
    /** The user lacks a permission on the key, or a privilege. */
    PERMISSION,
    /**
     * An approval rule covers the changes, and the finding's key is the rule's prefix. When a draft
     * is previewed, this is only a warning.
     */
    APPROVAL,
    /** A schema rejects the result, or warns of it. */
    SCHEMA,
    /** A tenant would exceed a quota. */
    QUOTA,
    /** A value is too large or, if the finding has no key, the whole list of changes is. */
    SIZE,
    /** The key does not have the revision that its change requires. */
    CONFLICT,
    /** The key cannot be written directly, as with the keys that hold drafts and approval rules. */
    RESERVED_KEY,
    /** The draft's name is invalid or in use. */
    DRAFT_NAME,
    /**
     * The store is full. A small rollback or draft can still succeed, because space is reserved for
     * those.
     */
    SPACE,
    OTHER
  }

  /**
   * The draft that changes would be saved as, for previewing the creation of a draft instead of a
   * direct write. If several lists of changes are previewed, each is checked as such a draft
   * against the current store, ignoring the lists before it.
   *
   * @param target the application's key prefix; empty to derive it from the first changed key
   * @param replace whether it may replace a draft or an ended rollout of that name
   */
  public record Draft(String name, String target, String message, boolean replace) {}

  /** How the changes would be written, and what the plan covers. Immutable. */
  public static final class Options {
    /** Previews a direct write rather than a draft, with {@link Plan.Options#DEFAULT}. */
    public static final Options DEFAULT =
        new Options(Plan.Options.DEFAULT, Optional.empty(), false, false, List.of(), Bytes.EMPTY);

    private final Plan.Options plan;
    private final Optional<Draft> draft;
    private final boolean schemaOverride;
    private final boolean emergency;
    private final List<List<KeyChange>> assumed;
    private final Bytes usage;

    private Options(
        Plan.Options plan,
        Optional<Draft> draft,
        boolean schemaOverride,
        boolean emergency,
        List<List<KeyChange>> assumed,
        Bytes usage) {
      this.plan = plan;
      this.draft = draft;
      this.schemaOverride = schemaOverride;
      this.emergency = emergency;
      this.assumed = assumed.stream().map(List::copyOf).toList();
      this.usage = usage;
    }

    /** Sets the options of the preview's plan. The writes and findings always cover all changes. */
    public Options withPlan(Plan.Options covered) {
      return new Options(covered, draft, schemaOverride, emergency, assumed, usage);
    }

    /** Previews the creation of drafts instead of a direct write. */
    public Options withDraft(Draft created) {
      return new Options(plan, Optional.of(created), schemaOverride, emergency, assumed, usage);
    }

    /**
     * Previews a write that is applied even if it violates a schema. The connection property {@code
     * overrideSchema} has the same effect.
     */
    public Options withSchemaOverride(boolean override) {
      return new Options(plan, draft, override, emergency, assumed, usage);
    }

    /**
     * Previews an emergency write, which needs no approval. The connection property {@code
     * emergency} has the same effect.
     */
    public Options withEmergency(boolean unapproved) {
      return new Options(plan, draft, schemaOverride, unapproved, assumed, usage);
    }

    /**
     * Sets lists of changes to treat as already written when the preview starts. The preview
     * reports no writes or findings for these assumed changes. They count against quotas only if
     * their own preview is passed to {@link #after}. The preview's plan does include their effect,
     * because it compares the current store with the final result.
     */
    public Options withAssumed(List<List<KeyChange>> revisions) {
      return new Options(plan, draft, schemaOverride, emergency, revisions, usage);
    }

    /**
     * Counts the changes of an earlier preview, and of the previews before it, against the tenants'
     * quotas as if they had been written.
     */
    public Options after(Preview earlier) {
      return new Options(plan, draft, schemaOverride, emergency, assumed, earlier.usage());
    }

    public Plan.Options plan() {
      return plan;
    }

    public Optional<Draft> draft() {
      return draft;
    }

    public boolean schemaOverride() {
      return schemaOverride;
    }

    public boolean emergency() {
      return emergency;
    }

    public List<List<KeyChange>> assumed() {
      return assumed;
    }

    /**
     * Returns how much of the tenants' quotas the earlier preview given to {@link #after} would
     * use, in an opaque encoding. Empty if that method was not called.
     */
    public Bytes usage() {
      return usage;
    }
  }
}
