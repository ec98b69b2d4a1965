package io.holdfast.driver;

/**
 * The specific cause of a failure, where one {@link ErrorState} covers causes that need different
 * handling. Later versions may add constants, so a {@code switch} needs a default.
 */
public enum ErrorReason {
  /** The error state is all that is known. */
  OTHER,
  /** An approval rule protects a key, so the change must be made as a draft. */
  APPROVAL_REQUIRED,
  /** The user may not approve this draft. */
  APPROVAL_DENIED,
  /** The user lacks the privilege {@code override-schema}. */
  SCHEMA_OVERRIDE_DENIED,
  /** The user lacks the privilege {@code emergency-write}. */
  EMERGENCY_DENIED,
  /** Only the server writes this key. */
  RESERVED_KEY,
  /** A tenant's quota of keys, bytes, watches or leases is exhausted. */
  TENANT_QUOTA,
  /** A transaction has more operations or comparisons than the server's {@code --max-txn-ops}. */
  TOO_MANY_OPERATIONS,
  /** Parsing and checking the request takes more memory or time than the server allows. */
  TOO_LARGE_TO_CHECK,
  /** The request needs a feature that some member does not support yet. */
  UPGRADE_REQUIRED,
  /** A member is disconnected, so the cluster refuses to change its membership. */
  UNHEALTHY_CLUSTER,
  /** The draft or rollout does not exist. */
  DRAFT_NOT_FOUND,
  /** The user does not exist. */
  USER_NOT_FOUND,
  /** The role does not exist. */
  ROLE_NOT_FOUND,
  /** Authentication cannot be enabled without a user {@code root} that has the root role. */
  ROOT_USER_REQUIRED,
  /** The change would remove root's access, include the root role, or permit an empty range. */
  INVALID_AUTH_MANAGEMENT,
  /** A member or the credentials provider did not respond in time; it may only be slow. */
  SLOW_RESPONSE,
  /** A member has refused the connection, because its heap has no room for more. */
  TOO_MANY_CONNECTIONS
}
