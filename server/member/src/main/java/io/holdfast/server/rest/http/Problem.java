package io.holdfast.server.rest.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.media.SchemaProperty;

/**
 * An error response, as problem details (RFC 9457). Resources throw it; it has no stack trace.
 *
 * <p>The type is {@code urn:holdfast:problem:<name>}. An error from the store has etcd's text as
 * its title, and the name and number of etcd's error.
 */
public final class Problem extends RuntimeException {
  public static final String MEDIA_TYPE = "application/problem+json";
  private static final long serialVersionUID = 1L;
  private static final String TYPE_PREFIX = "urn:holdfast:problem:";
  private static final String DESCRIPTION = " desc = ";

  /** After one of these a write may have happened, may still happen, or never does. */
  private static final Set<EtcdError> OUTCOME_UNKNOWN =
      EnumSet.of(
          EtcdError.TIMEOUT,
          EtcdError.TIMEOUT_LEADER_FAILURE,
          EtcdError.TIMEOUT_CONNECTION_LOST,
          EtcdError.TIMEOUT_APPLIED_INDEX,
          EtcdError.LEADER_CHANGED,
          EtcdError.SERVER_STOPPED,
          EtcdError.CONTEXT_DEADLINE_EXCEEDED,
          EtcdError.REQUEST_CANCELED);

  /** What follows their text is the problem's detail. */
  private static final Set<EtcdError> DETAILED =
      EnumSet.of(
          EtcdError.SCHEMA_VIOLATION,
          EtcdError.INVALID_SCHEMA,
          EtcdError.SCHEMA_OVERRIDE_DENIED,
          EtcdError.INVALID_ROLLOUT,
          EtcdError.NO_SUCH_ROLLOUT,
          EtcdError.ROLLOUT_STATE,
          EtcdError.HISTORY_UNAVAILABLE,
          EtcdError.INVALID_APPLICATION,
          EtcdError.UNDECLARED_PROFILE,
          EtcdError.APPLICATION_STATE,
          EtcdError.APPLICATION_CONFLICT,
          EtcdError.DRAFT_CONFLICT,
          EtcdError.APPROVAL_REQUIRED,
          EtcdError.APPROVAL_DENIED,
          EtcdError.EMERGENCY_DENIED,
          EtcdError.RESERVED_KEY);

  private final int status;
  private final String name;
  private final String title;
  private final transient Map<String, Object> members = new LinkedHashMap<>();
  private final transient Map<String, String> headers = new LinkedHashMap<>();

  public Problem(int status, String name, String title, String detail) {
    super(detail, null, false, false);
    this.status = status;
    this.name = name;
    this.title = title;
  }

  public static Problem unknownEndpoint() {
    return new Problem(
        404,
        "no-such-address",
        "Unknown endpoint",
        "Keys are under /api/v1/keys/. See /api/v1/openapi.json for all endpoints.");
  }

  public static Problem invalidParameter(String name, String what) {
    return badRequest("invalid-parameter", "The parameter " + name + " " + what + ".");
  }

  /** An invalid request; {@code detail} says how to fix it. */
  public static Problem badRequest(String name, String detail) {
    return new Problem(400, name, "Invalid request", detail);
  }

  /**
   * @param reason why a watcher was cancelled: a whole status as text, with the refusal at its end
   */
  public static Problem ofCancelled(String reason) {
    int before = reason.indexOf(DESCRIPTION);
    String text = before < 0 ? reason : reason.substring(before + DESCRIPTION.length());
    return StoreException.decode(text)
        .filter(known -> !known.hasDetail())
        .map(known -> of(known.error(), false))
        .orElseGet(() -> of(Status.CANCELLED.withDescription(reason), false));
  }

  /** What the services answered instead of a result. */
  public static Problem of(Status refusal, boolean write) {
    StoreException known = StoreException.decode(refusal.getDescription()).orElse(null);
    if (known != null && !known.hasDetail()) {
      return of(known.error(), write);
    }
    if (known != null && DETAILED.contains(known.error())) {
      EtcdError detailed = known.error();
      String detail = known.detail().orElseThrow();
      return new Problem(statusOf(detailed), nameOf(detailed), detailed.text(), detail)
          .with("code", detailed.code().number());
    }
    int status =
        switch (refusal.getCode()) {
          case INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION -> 400;
          case RESOURCE_EXHAUSTED -> 429;
          case UNAUTHENTICATED -> 401;
          case PERMISSION_DENIED -> 403;
          case NOT_FOUND -> 404;
          case UNIMPLEMENTED -> 501;
          case UNAVAILABLE -> 503;
          case DEADLINE_EXCEEDED -> 504;
          default -> 500;
        };
    Problem problem =
        new Problem(
            status,
            refusal.getCode().name().toLowerCase(Locale.ROOT).replace('_', '-'),
            "The request failed",
            refusal.getDescription());
    if (known != null) {
      problem.with("reason", nameOf(known.error()));
    }
    return problem.with("code", refusal.getCode().value());
  }

  public static Problem of(EtcdError error, boolean write) {
    Problem problem =
        new Problem(statusOf(error), nameOf(error), error.text(), detailOf(error, write))
            .with("code", error.code().number());
    if (write && OUTCOME_UNKNOWN.contains(error)) {
      problem.with("outcome", "unknown");
    }
    if (problem.status == 429 || problem.status == 503) {
      problem.header("Retry-After", "1");
    }
    if (problem.status == 401) {
      problem.header("WWW-Authenticate", "Bearer");
    }
    return problem;
  }

  /** Whether a gRPC call failed with this error. */
  public static boolean isCausedBy(Throwable failure, EtcdError error) {
    return StoreException.is(Status.fromThrowable(failure).getDescription(), error);
  }

  public static String nameOf(EtcdError error) {
    return error.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** HTTP says some things more precisely than the gateway's table of codes. */
  static int statusOf(EtcdError error) {
    return switch (error) {
      case COMPACTED -> 410;
      case REQUEST_IS_TOO_LARGE, TOO_MANY_OPERATIONS, ANSWER_TOO_LARGE, WRITE_READS_TOO_MUCH -> 413;
      case NO_SPACE -> 507;
      case SCHEMA_VIOLATION -> 422;
      case TOO_LARGE_TO_PROCESS -> 413;
      case NOT_SUPPORTED_FOR_LEARNER, NOT_LEADER -> 503;
      case TIMEOUT, TIMEOUT_LEADER_FAILURE, TIMEOUT_CONNECTION_LOST, TIMEOUT_APPLIED_INDEX -> 504;
      case KEY_NOT_FOUND -> 404;
      case PASSWORD_TOO_LONG -> 400;
      // What the store says of a request without a token.
      case USER_NAME_IS_EMPTY -> 401;
      default ->
          switch (error.code()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
            case RESOURCE_EXHAUSTED -> 429;
            case NOT_FOUND -> 404;
            case FAILED_PRECONDITION -> 409;
            case PERMISSION_DENIED -> 403;
            case UNAUTHENTICATED -> 401;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            case CANCELLED -> 499;
            case UNIMPLEMENTED -> 501;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
          };
    };
  }

  private static String detailOf(EtcdError error, boolean write) {
    if (write && OUTCOME_UNKNOWN.contains(error)) {
      return "The write may have been applied, or may still be. Read the key before you retry,"
          + " or retry with If-Match.";
    }
    return switch (error) {
      case COMPACTED ->
          "That revision has been compacted. Read the current state and continue from there.";
      case FUTURE_REVISION -> "The store has not reached that revision yet.";
      case LEASE_NOT_FOUND -> "The lease does not exist. It may have expired or been revoked.";
      case PASSWORD_TOO_LONG -> "Choose a password of at most 72 bytes in UTF-8.";
      case USER_NAME_IS_EMPTY ->
          "Authentication is required. Send a token, or a password with HTTP Basic, in the Authorization header.";
      case REQUEST_IS_TOO_LARGE -> "Store a smaller value, or raise --max-request-bytes.";
      case TOO_MANY_OPERATIONS -> "Split the request, or raise --max-txn-ops.";
      case NO_SPACE ->
          "Free disk space, delete keys and compact, or raise --quota-backend-bytes;"
              + " then run holdfast alarm disarm.";
      case NOT_SUPPORTED_FOR_LEARNER ->
          "This member is a learner. Send the request to a voting member.";
      case EMERGENCY_DENIED ->
          "Create a draft and have it approved, or ask an administrator for the privilege or for the application's on-call role.";
      default -> error.text();
    };
  }

  /** Conditional changes whose keys no longer have the revisions that the caller saw. */
  public static Problem conflict(List<String> keys) {
    return new Problem(
            412, "precondition-failed", "Keys were modified concurrently", "Nothing was written.")
        .with("keys", keys);
  }

  public Problem with(String member, Object value) {
    members.put(member, value);
    return this;
  }

  public Problem header(String header, String value) {
    headers.put(header, value);
    return this;
  }

  public String title() {
    return title;
  }

  public int status() {
    return status;
  }

  Map<String, String> headers() {
    return headers;
  }

  /** The body; sets the problem's headers on the response. */
  Payload payloadFor(Exchange exchange) {
    if (!exchange.isEnded()) {
      headers.forEach(exchange::setHeader);
    }
    return Payload.text(MEDIA_TYPE, toJson());
  }

  public String toJson() {
    ObjectNode json = JsonBodies.tree(new Details(TYPE_PREFIX + name, title, status, getMessage()));
    return json.setAll(JsonBodies.tree(members)).toString();
  }

  /** The fields that every problem has. */
  @Schema(
      name = "Problem",
      requiredProperties = {"type", "title", "status", "detail"},
      properties = {
        @SchemaProperty(
            name = "code",
            type = SchemaType.INTEGER,
            description = "For errors from the store, the gRPC status code."),
        @SchemaProperty(
            name = "reason",
            type = SchemaType.STRING,
            description = "The name of the store's error, if the type is only its gRPC status."),
        @SchemaProperty(
            name = "outcome",
            constValue = "unknown",
            description = "Present if the write may or may not have been applied.")
      })
  public record Details(
      @Schema(description = "The problem type: urn:holdfast:problem:NAME.") String type,
      @Schema(description = "A short summary. For errors from the store, etcd's error text.")
          String title,
      int status,
      String detail) {}
}
