package io.holdfast.server.apply;

/**
 * A feature that may be used only when all members support its {@link FeatureLevel}. Each constant
 * says what would go wrong on a member of an older release.
 */
public enum Feature {
  /** Tenants, included roles and privileges. Older members cannot read their commands. */
  ROLES(FeatureLevel.ROLES, FeatureLevel.ROLES.features()),
  /**
   * Encryption at rest and OIDC roles. Older members cannot read their commands, and ignore the
   * roles that a caller's token carries.
   */
  ENCRYPTION(FeatureLevel.ENCRYPTION, FeatureLevel.ENCRYPTION.features()),
  /** Read-only members. An older leader would promote one like any learner. */
  READ_ONLY_MEMBERS(FeatureLevel.ENCRYPTION, "read-only members"),
  /**
   * The automatic replacement of a dead voting member with a learner. An older leader would not
   * finish recording that learner as a voter.
   */
  REPLACEMENT(FeatureLevel.ENCRYPTION, "the replacement of dead members"),
  /** Schemas. Older members check no write, and cannot read the privilege to override a schema. */
  SCHEMAS(FeatureLevel.SCHEMAS, "schemas"),
  /**
   * Drafts and rollouts. Older members enforce no approval, and would not continue a rollout as
   * leader.
   */
  ROLLOUTS(FeatureLevel.SCHEMAS, "drafts and rollouts"),
  /**
   * The change history of applications. Older members would record no history, and cannot read the
   * Raft command that manages it.
   */
  HISTORY(FeatureLevel.HISTORY, FeatureLevel.HISTORY.features()),
  /**
   * Rollouts with additional options, such as restarts. An older leader could not continue them.
   */
  ROLLOUT_OPTIONS(FeatureLevel.ROLLOUT_OPTIONS, FeatureLevel.ROLLOUT_OPTIONS.features()),
  /**
   * Encrypted applications, and purges that also remove values from drafts. Older members cannot
   * read their commands.
   */
  SECRETS(FeatureLevel.SECRETS, FeatureLevel.SECRETS.features()),
  /**
   * Webhooks. An older leader would send nothing, and older members would not protect their keys.
   */
  WEBHOOKS(FeatureLevel.RESTARTS, "webhooks"),
  /**
   * Webhooks with newer events or options. An older leader would read neither these webhooks nor
   * their stored retries.
   */
  WEBHOOK_OPTIONS(FeatureLevel.PRECONDITIONS, "webhooks with these events or options"),
  /**
   * Recording the values that an application last started with successfully. A purge on an older
   * member would leave those values behind.
   */
  STARTS(FeatureLevel.RESERVE, "the last good start"),
  /**
   * Temporary changes. An older leader would not undo them at their deadline, and older members
   * would accept writes that conflict with undoing them.
   */
  DEADLINES(FeatureLevel.PRECONDITIONS, "temporary changes"),
  /**
   * Staged rollouts across several applications. An older leader would not find the instances that
   * take part, and so could not end the rollout on them.
   */
  WIDE_ROLLOUTS(FeatureLevel.PRECONDITIONS, "stages for a draft of several applications"),
  /**
   * Restarts of instances after a rollout without stages. Older members cannot read their records.
   */
  QUEUED_RESTARTS(FeatureLevel.PRECONDITIONS, "restarts without stages"),
  /**
   * Shared layers that applications list by name. Older members would check and roll out a change
   * without regard to the applications that use the layer.
   */
  SHARED_LAYERS(FeatureLevel.SHARED_LAYERS, FeatureLevel.SHARED_LAYERS.features()),
  /**
   * Passwords hashed exactly as typed. Older members apply Unicode normalization first, and would
   * reject them.
   */
  EXACT_PASSWORDS(FeatureLevel.SHARED_LAYERS, "passwords that are not in Unicode form NFKC"),
  /**
   * Rollouts that restart application instances automatically. An older member cannot read the
   * stored record of a rollout with this option.
   */
  RESTARTS(FeatureLevel.RESTARTS, "automatic restarts");

  private final FeatureLevel level;
  private final String title;

  Feature(FeatureLevel level, String title) {
    this.level = level;
    this.title = title;
  }

  /** Returns the lowest level that has this feature. */
  public FeatureLevel level() {
    return level;
  }

  /** Returns the feature's name for messages. */
  public String title() {
    return title;
  }
}
