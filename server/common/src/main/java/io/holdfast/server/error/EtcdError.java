package io.holdfast.server.error;

/**
 * Every domain error of the etcd v3 protocol: its status code and its exact text.
 *
 * <p>Clients match on the text, so it is part of the wire format and never changes.
 */
public enum EtcdError {
  KEY_NOT_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(StatusCode.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_IS_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_IS_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPERATIONS(
      StatusCode.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(StatusCode.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  /** Has no counterpart in etcd, whose bound lies thousands deep. */
  NESTED_TOO_DEEP(
      StatusCode.INVALID_ARGUMENT, "holdfast: transactions may be nested 48 deep at most"),
  INVALID_CLIENT_API_VERSION(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
  INVALID_SORT_OPTION(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  MEMBER_URLS_INVALID(StatusCode.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
  REQUEST_IS_TOO_LARGE(StatusCode.INVALID_ARGUMENT, "etcdserver: request is too large"),
  USER_NAME_IS_EMPTY(StatusCode.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  ROLE_NAME_IS_EMPTY(StatusCode.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  AUTHENTICATION_FAILED(
      StatusCode.INVALID_ARGUMENT,
      "etcdserver: authentication failed, invalid user ID or password"),
  PERMISSION_NOT_GIVEN(StatusCode.INVALID_ARGUMENT, "etcdserver: permission not given"),
  INVALID_AUTH_MANAGEMENT(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  AUTH_REVISION_OLD(StatusCode.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  WRONG_DOWNGRADE_TARGET_VERSION_FORMAT(
      StatusCode.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
  INVALID_DOWNGRADE_TARGET_VERSION(
      StatusCode.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
  COMPACTED(StatusCode.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(
      StatusCode.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  LEASE_TTL_TOO_LARGE(StatusCode.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  NO_SPACE(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  TOO_MANY_REQUESTS(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),
  /** Has no counterpart in etcd, which would end for lack of memory. */
  ANSWER_TOO_LARGE(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the response exceeds the memory limit: set a limit, paginate, or use"
          + " RangeStream. One response may take three quarters of"
          + " holdfast_memory_budget_bytes; sorting by value reads the whole range, and"
          + " listing the keys of a lease needs more heap"),
  /** Tenants and their quotas have no counterparts in etcd. */
  QUOTA_OF_KEYS(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the tenant's quota of keys is exhausted: delete keys, or raise the quota"),
  QUOTA_OF_BYTES(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the tenant's quota of bytes is exhausted: delete keys, or raise the quota"),
  QUOTA_OF_WATCHES(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the tenant's quota of watches is exhausted on this member: cancel"
          + " watches, or raise the quota"),
  QUOTA_OF_LEASES(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the tenant's quota of leases is exhausted on this member: revoke"
          + " leases, or raise the quota"),
  QUOTA_OF_REQUESTS(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the tenant's quota of requests per second is exhausted on this"
          + " member: retry in a second"),
  /** The same for what is executed by every member alike. */
  WRITE_READS_TOO_MUCH(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: a transaction or delete may read 32 MiB at most, for its comparisons,"
          + " its ranges and previous values; nothing was changed: read in separate"
          + " requests, or split it"),
  /** Refused before it is logged, so members need not agree on it. */
  WRITE_TOO_COSTLY(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: a transaction that writes may examine 10 million keys, read 256 MiB and copy 32 MiB"
          + " with ignore_value at most; nothing was changed: split it"),
  INDEX_IS_FULL(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: keys, their history and leases fill their share of this member's heap: delete keys"
          + " and compact at a later revision, or give the members more memory"),
  /** This and the next end one watcher, or keep it from starting. */
  REVISION_TOO_LARGE(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: the events of one revision exceed the memory limit of a response:"
          + " watch with fragment=true, without prev_kv, or a narrower range"),
  RULES_ARE_TOO_LARGE(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: users, roles, tenants and encrypted prefixes may take a sixteenth of this member's"
          + " heap, and one user or role 1/128: remove some, or give it more memory"),
  TOO_MANY_WATCHERS(
      StatusCode.RESOURCE_EXHAUSTED,
      "holdfast: watchers fill a quarter of this member's heap: cancel some, use another member, or"
          + " give it more memory"),
  LEASE_NOT_FOUND(StatusCode.NOT_FOUND, "etcdserver: requested lease not found"),
  MEMBER_NOT_FOUND(StatusCode.NOT_FOUND, "etcdserver: member not found"),
  LEASE_ALREADY_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  MEMBER_ID_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
  PEER_URLS_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  NOT_ENOUGH_STARTED_MEMBERS(
      StatusCode.FAILED_PRECONDITION,
      "etcdserver: re-configuration failed due to not enough started members"),
  LEARNER_NOT_READY(
      StatusCode.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  MEMBER_NOT_LEARNER(
      StatusCode.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  MEMBER_IS_READ_ONLY(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: a read-only member is never promoted: remove it, and add it as a voter"),
  TOO_MANY_LEARNER_MEMBERS_IN_CLUSTER(
      StatusCode.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
  CLUSTER_ID_MISMATCH(StatusCode.FAILED_PRECONDITION, "etcdserver: cluster ID mismatch"),
  ROOT_USER_DOES_NOT_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  ROOT_USER_DOES_NOT_HAVE_ROOT_ROLE(
      StatusCode.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  USER_NAME_ALREADY_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  USER_NAME_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: user name not found"),
  ROLE_NAME_ALREADY_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  ROLE_NAME_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: role name not found"),
  ROLE_IS_NOT_GRANTED_TO_THE_USER(
      StatusCode.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  PERMISSION_IS_NOT_GRANTED_TO_THE_ROLE(
      StatusCode.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  /** This and the next have no counterparts in etcd, whose roles know nothing of each other. */
  ROLE_INCLUDES_ITSELF(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: a role cannot include itself, directly or through other roles"),
  ROLES_NESTED_TOO_DEEP(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: a chain of included roles may have at most 8 roles"),
  TENANT_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "holdfast: tenant not found"),
  TOO_MANY_TENANTS(StatusCode.FAILED_PRECONDITION, "holdfast: at most 1000 tenants are allowed"),
  PREFIX_IS_TAKEN(
      StatusCode.FAILED_PRECONDITION, "holdfast: the prefix overlaps that of another tenant"),
  PASSWORD_TOO_SHORT(
      StatusCode.INVALID_ARGUMENT,
      "holdfast: the password is shorter than the member's --password-min-length"),
  ROLE_IS_NOT_INCLUDED(
      StatusCode.FAILED_PRECONDITION, "holdfast: that role is not included in the other"),
  /** The detail lists what names the role. */
  ROLE_IS_IN_USE(StatusCode.FAILED_PRECONDITION, "holdfast: the role is in use"),
  ACCESS_CONFLICT(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: the user or role has changed since it was read, so nothing was saved: read it again"),
  PADDED_NAME(
      StatusCode.INVALID_ARGUMENT,
      "holdfast: a name cannot begin or end with a space or an invisible character: remove it"),
  UPGRADE_UNFINISHED(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: a member still runs an earlier release: finish the upgrade, and retry"),
  ROLE_OF_MEMBERS(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: the role etcd-cluster is reserved for members, which get it through"
          + " their certificates; it cannot be granted"),
  /** This and the next four have no counterparts in etcd, which has no schemas. */
  SCHEMA_VIOLATION(StatusCode.INVALID_ARGUMENT, "holdfast: schema violation"),
  INVALID_SCHEMA(StatusCode.INVALID_ARGUMENT, "holdfast: invalid schema"),
  SCHEMA_OVERRIDE_DENIED(
      StatusCode.PERMISSION_DENIED,
      "holdfast: overriding a schema requires the privilege override-schema"),
  TOO_LARGE_FOR_SCHEMA_CHECK(
      StatusCode.INVALID_ARGUMENT,
      "holdfast: the application's active layers exceed 16 MiB, the limit for reading them as"
          + " properties: move large values to another prefix"),
  TOO_LARGE_TO_PROCESS(
      StatusCode.INVALID_ARGUMENT,
      "holdfast: parsing and checking this configuration takes more memory or time than one request"
          + " may use: split the change, move large documents to another prefix, or increase the heap"),
  TOO_MANY_BRANCHES_FOR_SCHEMA_CHECK(
      StatusCode.INVALID_ARGUMENT,
      "holdfast: a transaction may write keys that have a schema in at most 64 combinations of"
          + " branches: split the transaction"),
  /** This and the next seven have no counterparts in etcd, which has no drafts. */
  INVALID_ROLLOUT(StatusCode.INVALID_ARGUMENT, "holdfast: invalid draft or rollout"),
  NO_SUCH_ROLLOUT(StatusCode.NOT_FOUND, "holdfast: no such draft or rollout"),
  ROLLOUT_STATE(StatusCode.FAILED_PRECONDITION, "holdfast: draft or rollout in the wrong state"),
  DRAFT_CONFLICT(StatusCode.FAILED_PRECONDITION, "holdfast: draft conflict"),
  /** The member that has proposed the command decides on it again. */
  PRECONDITION_FAILED(
      StatusCode.FAILED_PRECONDITION, "holdfast: other keys changed during the request; retry"),
  APPROVAL_REQUIRED(StatusCode.PERMISSION_DENIED, "holdfast: approval required"),
  APPROVAL_DENIED(StatusCode.PERMISSION_DENIED, "holdfast: approval not permitted"),
  EMERGENCY_DENIED(
      StatusCode.PERMISSION_DENIED,
      "holdfast: an emergency write requires the privilege emergency-write"),
  RESERVED_KEY(StatusCode.PERMISSION_DENIED, "holdfast: reserved key"),
  AUTHENTICATION_IS_REQUIRED(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: authentication cannot be disabled; first restart all members without"
          + " --initial-root-password-file"),
  /** This and the next have no counterparts in etcd, which encrypts nothing. */
  NO_ENCRYPTION_KEY(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: this member has no encryption key: start it with --encryption-key-file=FILE"),
  ENCRYPTION_IS_NOT_CONFIRMED(
      StatusCode.UNAVAILABLE,
      "holdfast: the encryption change is committed, but a member has not applied it"
          + " yet and may still write values unencrypted: this member's server log names it;"
          + " repeat the command"),
  ENCRYPTION_KEY_IS_MISSING(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: another member does not have this member's first encryption key, or"
          + " is unreachable: this member's server log names it"),
  PREFIX_IS_NOT_ENCRYPTED(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: this prefix is not encrypted; the encryption status lists those that are"),
  TOO_MANY_ENCRYPTED_PREFIXES(
      StatusCode.FAILED_PRECONDITION, "holdfast: at most 100 prefixes can be encrypted"),
  /** Has no counterpart in etcd, which keeps none. */
  NO_AUDIT(
      StatusCode.FAILED_PRECONDITION,
      "holdfast: the audit log is disabled on this member: start it with --audit-log=FILE"),
  /** This and the next two have no counterparts in etcd, which knows no applications. */
  INVALID_APPLICATION(StatusCode.INVALID_ARGUMENT, "holdfast: invalid application or promotion"),
  APPLICATION_STATE(StatusCode.FAILED_PRECONDITION, "holdfast: nothing was changed"),
  APPLICATION_CONFLICT(StatusCode.FAILED_PRECONDITION, "holdfast: the application is incomplete"),
  /** Has no counterpart in etcd, which knows no profiles. */
  UNDECLARED_PROFILE(StatusCode.INVALID_ARGUMENT, "holdfast: undeclared profile"),
  /** Has no counterpart in etcd. The detail names the cause and the remedy. */
  HISTORY_UNAVAILABLE(StatusCode.FAILED_PRECONDITION, "holdfast: history not available"),
  AUTHENTICATION_IS_NOT_ENABLED(
      StatusCode.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  NOT_LEADER(StatusCode.FAILED_PRECONDITION, "etcdserver: not leader"),
  NOT_CAPABLE(StatusCode.FAILED_PRECONDITION, "etcdserver: not capable"),
  NOT_SUPPORTED_FOR_LEARNER(
      StatusCode.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
  BAD_LEADER_TRANSFEREE(StatusCode.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
  CLUSTER_VERSION_NOT_FOUND_DURING_DOWNGRADE(
      StatusCode.FAILED_PRECONDITION, "etcdserver: cluster version not found during downgrade"),
  CLUSTER_HAS_A_DOWNGRADE_JOB_IN_PROGRESS(
      StatusCode.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"),
  NO_INFLIGHT_DOWNGRADE_JOB(
      StatusCode.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
  PERMISSION_DENIED(StatusCode.PERMISSION_DENIED, "etcdserver: permission denied"),
  INVALID_AUTH_TOKEN(StatusCode.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  CORRUPT_CLUSTER(StatusCode.DATA_LOSS, "etcdserver: corrupt cluster"),
  NO_LEADER(StatusCode.UNAVAILABLE, "etcdserver: no leader"),
  LEADER_CHANGED(StatusCode.UNAVAILABLE, "etcdserver: leader changed"),
  /** Has no counterpart in etcd, whose watches go on for whoever opened them. */
  SIGN_IN_AGAIN(
      StatusCode.UNAVAILABLE,
      "holdfast: authentication was enabled, or the user's password changed:"
          + " authenticate and reopen the stream"),
  /** This and the next two have no counterparts in etcd, which does not bound its memory. */
  CLIENT_TOO_SLOW(
      StatusCode.UNAVAILABLE,
      "holdfast: the client did not read its responses, or finish its request, while the member was"
          + " short of memory: read promptly, and resume watches from the last revision"),
  WATCH_INTERRUPTED(
      StatusCode.UNAVAILABLE,
      "holdfast: the member could not read or buffer the next events: resume the"
          + " watches from the last revision"),
  RESPONSE_DROPPED(
      StatusCode.UNAVAILABLE,
      "holdfast: the request was executed, but the member had no memory for its"
          + " response: read the keys before you retry"),
  SERVER_STOPPED(StatusCode.UNAVAILABLE, "etcdserver: server stopped"),
  TIMEOUT(StatusCode.UNAVAILABLE, "etcdserver: request timed out"),
  TIMEOUT_LEADER_FAILURE(
      StatusCode.UNAVAILABLE,
      "etcdserver: request timed out, possibly due to previous leader failure"),
  TIMEOUT_CONNECTION_LOST(
      StatusCode.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
  TIMEOUT_APPLIED_INDEX(
      StatusCode.UNAVAILABLE,
      "etcdserver: request timed out, waiting for the applied index took too long"),
  UNHEALTHY_CLUSTER(StatusCode.UNAVAILABLE, "etcdserver: unhealthy cluster"),
  WATCH_CANCELED(StatusCode.CANCELLED, "etcdserver: watch canceled"),
  REQUEST_CANCELED(StatusCode.CANCELLED, "etcdserver: request canceled"),
  CONTEXT_DEADLINE_EXCEEDED(StatusCode.DEADLINE_EXCEEDED, "etcdserver: context deadline exceeded"),
  /** The text of the library that etcd hashes with. */
  PASSWORD_TOO_LONG(StatusCode.UNKNOWN, "bcrypt: password length exceeds 72 bytes"),
  /** Somebody wants to sign in with a member that has no key to sign tokens with. */
  TOKENS_ARE_ONLY_VERIFIED(
      StatusCode.UNKNOWN, "auth: token signing attempted with verify-only key"),
  UNKNOWN_METHOD(StatusCode.UNKNOWN, "etcdserver: unknown method"),
  LOCK_SESSION_EXPIRED(StatusCode.UNKNOWN, "mutex: session is expired"),
  /** Has no counterpart in etcd, which tells such a candidate that it has won. */
  ELECTION_SESSION_EXPIRED(StatusCode.UNKNOWN, "election: session is expired"),
  ELECTION_NOT_LEADER(StatusCode.UNKNOWN, "election: not leader"),
  ELECTION_NO_LEADER(StatusCode.UNKNOWN, "election: no leader"),
  LEADER_KEY_NOT_PROVIDED(StatusCode.UNKNOWN, "\"leader\" field must be provided");

  private final StatusCode code;
  private final String text;

  EtcdError(StatusCode code, String text) {
    this.code = code;
    this.text = text;
  }

  public StatusCode code() {
    return code;
  }

  /** The text that clients compare with, prefix included. */
  public String text() {
    return text;
  }

  /** The text without the prefix that names its origin, such as {@code etcdserver:}. */
  public String summary() {
    return text.replaceFirst("^(etcdserver: (mvcc: )?|holdfast: )", "");
  }

  /** A throwable form of this error, without a stack trace: domain errors are ordinary answers. */
  public StoreException asException() {
    return new StoreException(this);
  }
}
