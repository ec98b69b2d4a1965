package io.holdfast.driver.internal;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What the failures of the protocol mean: the one table that decides what is sent again, where, and
 * what the caller is told. {@code docs/applications/driver.md} shows it.
 *
 * <p>Servers tell most failures apart by their text alone, and their codes differ between versions.
 * So the text decides; the code does only where no text is known.
 */
enum Failure {
  // These come first, since their texts go on with names that users choose.
  SCHEMA_VIOLATION(
      "holdfast: schema violation",
      ErrorState.SCHEMA_VIOLATION,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  INVALID_SCHEMA(
      "holdfast: invalid schema",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  UNDECLARED_PROFILE(
      "holdfast: undeclared profile",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  OVERRIDE_DENIED(
      "holdfast: overriding a schema requires",
      ErrorState.PERMISSION_DENIED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.PERMISSION_DENIED),
  INVALID_ROLLOUT(
      "holdfast: invalid draft or rollout",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  NO_SUCH_ROLLOUT(
      "holdfast: no such draft or rollout",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.NOT_FOUND),
  ROLLOUT_STATE(
      "holdfast: draft or rollout in the wrong state",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  DRAFT_CONFLICT(
      "holdfast: draft conflict",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  HISTORY_UNAVAILABLE(
      "holdfast: history not available",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  APPROVAL_REQUIRED(
      "holdfast: approval required",
      ErrorState.PERMISSION_DENIED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.PERMISSION_DENIED),
  APPROVAL_DENIED(
      "holdfast: approval not permitted",
      ErrorState.PERMISSION_DENIED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.PERMISSION_DENIED),
  EMERGENCY_DENIED(
      "holdfast: an emergency write requires",
      ErrorState.PERMISSION_DENIED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.PERMISSION_DENIED),
  RESERVED_KEY(
      "holdfast: reserved key",
      ErrorState.PERMISSION_DENIED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.PERMISSION_DENIED),

  // Refused before anything was proposed, or proposed and never logged: a write may be sent again.
  NOT_FOR_LEARNERS(
      "etcdserver: rpc not supported for learner",
      ErrorState.CONNECTION_FAILED,
      Executed.NO,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE,
      Code.FAILED_PRECONDITION),
  STILL_STARTING(
      "etcdserver: not capable",
      ErrorState.CONNECTION_FAILED,
      Executed.NO,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE,
      Code.FAILED_PRECONDITION),
  NO_LEADER(
      "etcdserver: no leader",
      ErrorState.NO_LEADER,
      Executed.NO,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE),
  NOT_LEADER(
      "etcdserver: not leader",
      ErrorState.NO_LEADER,
      Executed.NO,
      Next.ELSEWHERE,
      "",
      Code.FAILED_PRECONDITION),
  PROPOSAL_DROPPED(
      "raft proposal dropped", ErrorState.NO_LEADER, Executed.NO, Next.LATER, "", Code.UNKNOWN),
  TOO_MANY_REQUESTS(
      "etcdserver: too many requests",
      ErrorState.TOO_MANY_REQUESTS,
      Executed.NO,
      Next.ELSEWHERE,
      "",
      Code.RESOURCE_EXHAUSTED,
      Code.UNKNOWN),
  TOO_MANY_CONNECTIONS(
      "holdfast: too many connections",
      ErrorState.CONNECTION_FAILED,
      Executed.NO,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE),

  // Users.
  TOKEN_UNKNOWN(
      "etcdserver: invalid auth token",
      ErrorState.INVALID_AUTHORISATION,
      Executed.NO,
      Next.SIGNED_IN,
      "",
      Code.UNAUTHENTICATED),
  TOKEN_OLD(
      "etcdserver: revision of auth store is old",
      ErrorState.INVALID_AUTHORISATION,
      Executed.NO,
      Next.SIGNED_IN,
      "",
      Code.INVALID_ARGUMENT),
  USER_WANTED(
      "etcdserver: user name is empty",
      ErrorState.INVALID_AUTHORISATION,
      Executed.NO,
      Next.SIGNED_IN,
      "authentication is enabled: connect with the properties user and password",
      Code.INVALID_ARGUMENT),
  USERS_OFF(
      "etcdserver: authentication is not enabled",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.WITHOUT_USER,
      "",
      Code.FAILED_PRECONDITION),
  WRONG_PASSWORD(
      "etcdserver: authentication failed",
      ErrorState.INVALID_AUTHORISATION,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  NO_PASSWORD_USER(
      "auth: authentication failed",
      ErrorState.INVALID_AUTHORISATION,
      Executed.NO,
      Next.NEVER,
      "",
      Code.UNKNOWN),
  NOT_PERMITTED(
      "etcdserver: permission denied",
      ErrorState.PERMISSION_DENIED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.PERMISSION_DENIED),
  USER_NOT_FOUND(
      "etcdserver: user name not found",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  ROLE_NOT_FOUND(
      "etcdserver: role name not found",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  ROOT_USER_REQUIRED(
      "etcdserver: root user does not",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  INVALID_AUTH_MANAGEMENT(
      "etcdserver: invalid auth management",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  PASSWORD_TOO_LONG(
      "bcrypt: password length exceeds",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.UNKNOWN),

  // The request itself.
  TOO_LARGE(
      "etcdserver: request is too large",
      ErrorState.MESSAGE_TOO_LARGE,
      Executed.NO,
      Next.NEVER,
      "the server's --max-request-bytes is the limit",
      Code.INVALID_ARGUMENT),
  TOO_LARGE_FOR_GO(
      "received message larger than max",
      ErrorState.MESSAGE_TOO_LARGE,
      Executed.NO,
      Next.NEVER,
      "the server's --max-request-bytes is the limit",
      Code.RESOURCE_EXHAUSTED),
  TOO_LARGE_FOR_JAVA(
      "message exceeds maximum size",
      ErrorState.MESSAGE_TOO_LARGE,
      Executed.NO,
      Next.NEVER,
      "the limit is the server's --max-request-bytes for requests, and the driver's"
          + " messageBytesMax for responses",
      Code.RESOURCE_EXHAUSTED),
  READS_TOO_MUCH(
      "holdfast: a transaction or delete may read",
      ErrorState.MESSAGE_TOO_LARGE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.RESOURCE_EXHAUSTED),
  TOO_COSTLY(
      "holdfast: a transaction that writes may",
      ErrorState.MESSAGE_TOO_LARGE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.RESOURCE_EXHAUSTED),
  INDEX_FULL(
      "holdfast: keys, their history and leases fill",
      ErrorState.SPACE_EXCEEDED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.RESOURCE_EXHAUSTED),
  TOO_MANY_OPERATIONS(
      "etcdserver: too many operations in txn request",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "the server's --max-txn-ops is the limit, 128 if it is not set; inTransaction needs one for"
          + " each key and each range that it reads",
      Code.INVALID_ARGUMENT),
  TOO_LARGE_TO_CHECK(
      "holdfast: parsing and checking this configuration takes more",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT),
  EMPTY_RANGE(
      "mvcc: watcher range is empty",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.UNKNOWN),

  // The store's state.
  COMPACTED(
      "mvcc: required revision has been compacted",
      ErrorState.COMPACTED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.OUT_OF_RANGE),
  FUTURE_REVISION(
      "mvcc: required revision is a future revision",
      ErrorState.FUTURE_REVISION,
      Executed.NO,
      Next.NEVER,
      "",
      Code.OUT_OF_RANGE),
  NO_SPACE(
      "mvcc: database space exceeded",
      ErrorState.SPACE_EXCEEDED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.RESOURCE_EXHAUSTED),
  TENANT_ASKS_TOO_OFTEN(
      "holdfast: the tenant's quota of requests",
      ErrorState.TOO_MANY_REQUESTS,
      Executed.NO,
      Next.LATER,
      "",
      Code.RESOURCE_EXHAUSTED),
  TENANT_HAS_ENOUGH(
      "holdfast: the tenant's quota of",
      ErrorState.SPACE_EXCEEDED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.RESOURCE_EXHAUSTED),
  LEASE_NOT_FOUND(
      "etcdserver: requested lease not found",
      ErrorState.LEASE_LOST,
      Executed.NO,
      Next.NEVER,
      "",
      Code.NOT_FOUND),
  UPGRADE_REQUIRED(
      "holdfast: a member still runs an earlier release",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.FAILED_PRECONDITION),
  CORRUPT(
      "etcdserver: corrupt cluster",
      ErrorState.DATA_CORRUPTED,
      Executed.NO,
      Next.NEVER,
      "",
      Code.DATA_LOSS),

  // Sent and lost sight of: a write may have been executed.
  TIMED_OUT(
      "etcdserver: request timed out",
      ErrorState.TIMED_OUT,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE),
  LEADER_CHANGED(
      "etcdserver: leader changed",
      ErrorState.NO_LEADER,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE),
  UNHEALTHY(
      "etcdserver: unhealthy cluster",
      ErrorState.NO_LEADER,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE),
  RAFT_STOPPED(
      "raft: stopped",
      ErrorState.CONNECTION_LOST,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.UNKNOWN),
  HUNG_UP(
      "ENHANCE_YOUR_CALM",
      ErrorState.CONNECTION_LOST,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.RESOURCE_EXHAUSTED),
  PINGED_TOO_OFTEN(
      "too_many_pings",
      ErrorState.CONNECTION_LOST,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.RESOURCE_EXHAUSTED),

  // Any other text. The driver never reports what it cancelled itself: CANCELLED is a server's.
  ANY_UNAVAILABLE(
      "",
      ErrorState.CONNECTION_LOST,
      Executed.PERHAPS,
      Next.ELSEWHERE,
      "",
      Code.UNAVAILABLE,
      Code.ABORTED,
      Code.CANCELLED),
  ANY_LATE("", ErrorState.TIMED_OUT, Executed.PERHAPS, Next.NEVER, "", Code.DEADLINE_EXCEEDED),
  ANY_ARGUMENT(
      "",
      ErrorState.INVALID_ARGUMENT,
      Executed.NO,
      Next.NEVER,
      "",
      Code.INVALID_ARGUMENT,
      Code.OUT_OF_RANGE),
  ANY_UNAUTHENTICATED(
      "", ErrorState.INVALID_AUTHORISATION, Executed.NO, Next.NEVER, "", Code.UNAUTHENTICATED),
  ANY_DENIED("", ErrorState.PERMISSION_DENIED, Executed.NO, Next.NEVER, "", Code.PERMISSION_DENIED),
  ANY_STATE(
      "",
      ErrorState.WRONG_STATE,
      Executed.NO,
      Next.NEVER,
      "",
      Code.NOT_FOUND,
      Code.ALREADY_EXISTS,
      Code.FAILED_PRECONDITION),
  ANY_EXHAUSTED(
      "", ErrorState.MESSAGE_TOO_LARGE, Executed.PERHAPS, Next.NEVER, "", Code.RESOURCE_EXHAUSTED),
  ANY_UNIMPLEMENTED("", ErrorState.NOT_SUPPORTED, Executed.NO, Next.NEVER, "", Code.UNIMPLEMENTED),
  ANY_DATA_LOSS("", ErrorState.DATA_CORRUPTED, Executed.PERHAPS, Next.NEVER, "", Code.DATA_LOSS),
  ANY_OTHER(
      "", ErrorState.SERVER_ERROR, Executed.PERHAPS, Next.NEVER, "", Code.UNKNOWN, Code.INTERNAL);

  /** Whether a write that was sent and failed so may have been executed. */
  enum Executed {
    NO,
    PERHAPS
  }

  /** What follows, for reads always, for writes only if they were certainly not executed. */
  enum Next {
    /** The same request would fail alike. */
    NEVER,
    /** It is the member's own trouble: it is passed over for a while, and another one asked. */
    ELSEWHERE,
    /** It is the cluster's trouble: after a pause, at the next member in turn. */
    LATER,
    /** After signing in again, if the connection has a user. */
    SIGNED_IN,
    /** Nobody has to sign in: without a token. */
    WITHOUT_USER
  }

  private static final Pattern ORIGIN = Pattern.compile("^(etcdserver: (mvcc: )?|holdfast: )");

  private final String text;
  private final ErrorState state;
  private final Executed executed;
  private final Next next;
  private final String advice;

  @SuppressWarnings("ImmutableEnumChecker") // List.of makes one that nobody can change.
  private final List<Code> codes;

  Failure(
      String text, ErrorState state, Executed executed, Next next, String advice, Code... codes) {
    this.text = text;
    this.state = state;
    this.executed = executed;
    this.next = next;
    this.advice = advice;
    this.codes = List.of(codes);
  }

  static Failure of(Status status) {
    String description = status.getDescription() == null ? "" : status.getDescription();
    for (Failure failure : values()) {
      boolean found =
          failure.text.isEmpty()
              ? failure.codes.contains(status.getCode())
              : description.contains(failure.text);
      if (found) {
        return failure;
      }
    }
    return ANY_OTHER;
  }

  /** What the status's text contains; empty for any text that no other row has. */
  String text() {
    return text;
  }

  /** The kind of failure that the caller is told. */
  ErrorState state() {
    return state;
  }

  ErrorReason reason() {
    return switch (this) {
      case APPROVAL_REQUIRED -> ErrorReason.APPROVAL_REQUIRED;
      case APPROVAL_DENIED -> ErrorReason.APPROVAL_DENIED;
      case OVERRIDE_DENIED -> ErrorReason.SCHEMA_OVERRIDE_DENIED;
      case EMERGENCY_DENIED -> ErrorReason.EMERGENCY_DENIED;
      case RESERVED_KEY -> ErrorReason.RESERVED_KEY;
      case TENANT_HAS_ENOUGH -> ErrorReason.TENANT_QUOTA;
      case TOO_MANY_OPERATIONS -> ErrorReason.TOO_MANY_OPERATIONS;
      case TOO_LARGE_TO_CHECK -> ErrorReason.TOO_LARGE_TO_CHECK;
      case UPGRADE_REQUIRED -> ErrorReason.UPGRADE_REQUIRED;
      case UNHEALTHY -> ErrorReason.UNHEALTHY_CLUSTER;
      case NO_SUCH_ROLLOUT -> ErrorReason.DRAFT_NOT_FOUND;
      case USER_NOT_FOUND -> ErrorReason.USER_NOT_FOUND;
      case ROLE_NOT_FOUND -> ErrorReason.ROLE_NOT_FOUND;
      case ROOT_USER_REQUIRED -> ErrorReason.ROOT_USER_REQUIRED;
      case INVALID_AUTH_MANAGEMENT -> ErrorReason.INVALID_AUTH_MANAGEMENT;
      case TOO_MANY_CONNECTIONS -> ErrorReason.TOO_MANY_CONNECTIONS;
      case TIMED_OUT, ANY_LATE -> ErrorReason.SLOW_RESPONSE;
      default -> ErrorReason.OTHER;
    };
  }

  /** A description without its origin; only the detail, where the text adds nothing to it. */
  String summary(String description) {
    boolean general = this == INVALID_ROLLOUT || this == ROLLOUT_STATE || this == DRAFT_CONFLICT;
    return general && description.startsWith(text + " (") && description.endsWith(")")
        ? description.substring(text.length() + 2, description.length() - 1)
        : ORIGIN.matcher(description).replaceFirst("");
  }

  /** A description without what the transport says about a GOAWAY frame. */
  String serversPart(String description) {
    return this == TOO_MANY_CONNECTIONS
        ? description.substring(description.indexOf(text))
        : description;
  }

  Executed executed() {
    return executed;
  }

  Next next() {
    return next;
  }

  /**
   * The same for a request that was sent with or without a token. Without one it counts as a
   * request of the user that the client certificate names, who may be denied what ours may do.
   */
  Next next(boolean withToken) {
    return this == NOT_PERMITTED && !withToken ? Next.SIGNED_IN : next;
  }

  /** What to do about it; may be empty. */
  String advice() {
    return advice;
  }

  /** The codes that servers send along with the text. */
  List<Code> codes() {
    return codes;
  }
}
