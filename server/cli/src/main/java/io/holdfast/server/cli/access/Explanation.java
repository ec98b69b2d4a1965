package io.holdfast.server.cli.access;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.Webhook;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Says in a person's words why the store did not do what a command wanted. */
record Explanation(Access access, Action action) {
  /** The permissions that would not help, because the server guards these keys itself. */
  private static final Pattern RESERVED_WRITE =
      Pattern.compile("(?:--prefix )?(?:read)?write '?(holdfast/(?:webhooks|rollouts)/)");

  CommandFailure of(HoldfastException failure) {
    return switch (failure.errorState()) {
      case INVALID_AUTHORISATION -> notSignedIn();
      case PERMISSION_DENIED -> denied(failure);
      case CONNECTION_FAILED, CONNECTION_LOST, TIMED_OUT, NO_LEADER, OUTCOME_UNKNOWN ->
          unanswered(failure.getMessage(), failure.outcomeUnknown(), failure.reason());
      default ->
          cannot(
              failure.outcomeUnknown() ? ExitCodes.UNCERTAIN : ExitCodes.FAILED,
              failure.summary(),
              remedy(failure));
    };
  }

  /** Refusals that no permission on keys would help have their own remedies. */
  private CommandFailure denied(HoldfastException failure) {
    return failure.reason() == ErrorReason.OTHER
        ? forbidden()
        : cannot(ExitCodes.REFUSED, failure.summary(), remedy(failure));
  }

  private CommandFailure cannot(int exitCode, String cause, String remedy) {
    return new CommandFailure(exitCode, "cannot " + task() + ": " + cause, remedy);
  }

  /** For requests that are not the driver's; none of them writes. */
  CommandFailure of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    String text = status.getDescription();
    if (StoreException.is(text, EtcdError.USER_NAME_IS_EMPTY)
        || StoreException.is(text, EtcdError.AUTHENTICATION_FAILED)) {
      return notSignedIn();
    }
    Optional<String> known = StoreException.decode(text).map(StoreException::summary);
    return switch (status.getCode()) {
      case UNAUTHENTICATED -> notSignedIn();
      case PERMISSION_DENIED -> forbidden();
      case UNIMPLEMENTED ->
          cannot(
              ExitCodes.FAILED,
              known.orElse(text == null ? status.toString() : text),
              remedy(ErrorState.NOT_SUPPORTED));
      case DEADLINE_EXCEEDED -> unanswered("no response", false, ErrorReason.OTHER);
      case UNAVAILABLE, CANCELLED, INTERNAL, UNKNOWN ->
          unanswered(known.orElse("connection lost"), false, ErrorReason.OTHER);
      default ->
          cannot(ExitCodes.FAILED, known.orElse(text == null ? status.toString() : text), "");
    };
  }

  private String task() {
    return action.verb() + " " + action.object();
  }

  private CommandFailure notSignedIn() {
    if (access.login().filter(Login::isToken).isPresent()) {
      return new CommandFailure(
          ExitCodes.REFUSED,
          "authentication failed for user "
              + access.login().get().name()
              + ": the token has expired or is not accepted",
          "Pass a current token with --password-file, which is read again when it expires.");
    }
    return access
        .login()
        .map(
            login ->
                new CommandFailure(
                    ExitCodes.REFUSED,
                    "authentication failed for user "
                        + login.name()
                        + ": unknown user or wrong password",
                    "Check --user and the password, including the HOLDFAST_ and ETCDCTL_ variables."))
        .orElseGet(
            () ->
                new CommandFailure(
                    ExitCodes.REFUSED,
                    "authentication is enabled, but no user was given",
                    "Add --user NAME; you will be prompted for the password."));
  }

  private CommandFailure forbidden() {
    String who = access.login().map(login -> "user " + login.name()).orElse("the user of --cert");
    if (action.ofAnyUser()) {
      return notAUser(who);
    }
    if (action.permission().isEmpty()) {
      return new CommandFailure(
          ExitCodes.REFUSED,
          who + " may not " + task() + ": the root role is required",
          "Use --user to authenticate as a user with that role.");
    }
    Matcher reserved = RESERVED_WRITE.matcher(action.permission());
    if (reserved.lookingAt()) {
      return new CommandFailure(
          ExitCodes.REFUSED,
          who + " may not " + task() + ": " + reserved.group(1) + " is reserved",
          reserved.group(1).equals(Webhook.PREFIX)
              ? "Use another prefix, or run holdfast webhook as root."
              : "Use another prefix, or holdfast draft, rollout and approval.");
    }
    return new CommandFailure(
        ExitCodes.REFUSED,
        who + " may not " + task(),
        "An administrator can grant the permission: holdfast role grant-permission ROLE "
            + action.permission());
  }

  private CommandFailure notAUser(String who) {
    if (access.login().isPresent()) {
      return new CommandFailure(
          ExitCodes.REFUSED,
          who + " may not " + task(),
          "Check that the user exists and has a role: holdfast user get NAME");
    }
    return new CommandFailure(
        ExitCodes.REFUSED,
        "cannot " + task() + ": the client certificate's common name (CN) is not a user",
        "Add --user NAME, or create a user for the certificate in --cert:"
            + " holdfast user add CN --no-password");
  }

  /** The request's own failure tells little; the members are asked what is the matter. */
  private CommandFailure unanswered(String told, boolean outcomeUnknown, ErrorReason reason) {
    Map<Obstacle, List<Endpoint>> obstacles = new EnumMap<>(Obstacle.class);
    EndpointCheck check = new EndpointCheck(access);
    for (Endpoint endpoint : access.endpoints()) {
      Optional<Obstacle> found = check.look(endpoint);
      // To the check's client, a full member only closes the connection.
      if (reason == ErrorReason.TOO_MANY_CONNECTIONS) {
        found = found.map(one -> one == Obstacle.NO_STORE ? Obstacle.FULL : one);
      }
      found.ifPresent(
          one -> obstacles.computeIfAbsent(one, key -> new ArrayList<>()).add(endpoint));
    }
    if (outcomeUnknown) {
      return new CommandFailure(
          ExitCodes.UNCERTAIN,
          "no response; the request to " + task() + " may or may not have been executed",
          (action.permission().isEmpty()
                  ? "Check the current state before you retry."
                  : "Read the key before you retry.")
              + (obstacles.isEmpty() ? "" : " Endpoint status: " + list(obstacles)));
    }
    if (obstacles.isEmpty()) {
      return new CommandFailure(
          ExitCodes.UNREACHED,
          "cannot " + task() + " within " + Durations.text(access.commandTimeout()) + ": " + told,
          "The members are reachable now. Retry, or increase --command-timeout.");
    }
    boolean refused = obstacles.keySet().stream().allMatch(Obstacle::isRefusal);
    return new CommandFailure(
        refused ? ExitCodes.REFUSED : ExitCodes.UNREACHED,
        "cannot " + task() + " at " + list(obstacles),
        obstacles.keySet().iterator().next().remedy(access));
  }

  private static String list(Map<Obstacle, List<Endpoint>> obstacles) {
    return obstacles.entrySet().stream()
        .map(
            one ->
                one.getValue().stream().map(Endpoint::toString).collect(Collectors.joining(", "))
                    + ": "
                    + one.getKey().what())
        .collect(Collectors.joining("; "));
  }

  private String remedy(HoldfastException failure) {
    String grant = "An administrator can grant it: holdfast role grant-privilege ROLE ";
    return switch (failure.reason()) {
      case SCHEMA_OVERRIDE_DENIED -> grant + "override-schema";
      case EMERGENCY_DENIED ->
          grant + "emergency-write. For one application, its role APPLICATION-on-call is enough.";
      case APPROVAL_REQUIRED ->
          "Another user approves a draft with holdfast draft approve. If you are on call, skip that with --emergency -m REASON.";
      case TENANT_QUOTA -> "Run holdfast tenant list to see the tenant's usage and quotas.";
      case ROOT_USER_REQUIRED ->
          "Authentication requires a user root with the root role. Run holdfast auth init to create it.";
      case INVALID_AUTH_MANAGEMENT ->
          "While authentication is enabled, the user root and its root role must stay. No role can include root, and a permission needs a range that is not empty.";
      default -> remedy(failure.errorState());
    };
  }

  private String remedy(ErrorState state) {
    return switch (state) {
      case SCHEMA_VIOLATION -> "Correct the change, or see holdfast schema --help.";
      case SPACE_EXCEEDED ->
          "Delete keys and compact (holdfast compaction REVISION), then run holdfast"
              + " alarm disarm; or raise --quota-backend-bytes.";
      case NOT_SUPPORTED ->
          "The store is etcd, or a member runs an earlier release of Holdfast. Upgrade all members.";
      case COMPACTED -> "That revision has been compacted. Specify a later revision.";
      case FUTURE_REVISION -> "That revision does not exist yet. Specify an earlier revision.";
      case LEASE_LOST ->
          action.permission().isEmpty()
              ? "The lease has already expired or been revoked, and its keys are deleted."
              : "The lease in --lease does not exist or has expired. Grant a new one.";
      default -> "";
    };
  }
}
