package io.holdfast.server.cli.access;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.server.error.EtcdError;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says in a person's words why the store did not do what a command wanted. */
record Explanation(Access access, Action action) {
  static final String USER_MISSING = "etcdserver: user name is empty";
  private static final String SIGN_IN_REFUSED =
      "etcdserver: authentication failed, invalid user ID or password";

  CommandFailure of(HoldfastException failure) {
    return switch (failure.errorState()) {
      case INVALID_AUTHORISATION -> notSignedIn();
      case PERMISSION_DENIED -> denied(failure.getMessage());
      case SCHEMA_VIOLATION ->
          new CommandFailure(
              ExitCodes.FAILED,
              cannot(failure.getMessage()),
              "Correct the change, or see holdfast schema --help.");
      case CONNECTION_FAILED, CONNECTION_LOST, TIMED_OUT, NO_LEADER, OUTCOME_UNKNOWN ->
          unanswered(failure.getMessage(), failure.outcomeUnknown());
      default -> other(failure.errorState(), failure.getMessage(), failure.outcomeUnknown());
    };
  }

  /** Refusals that no permission on keys would help have their own remedies. */
  private CommandFailure denied(String told) {
    String grant = "An administrator can grant it: holdfast role grant-privilege ROLE ";
    return Map.of(
            EtcdError.SCHEMA_OVERRIDE_DENIED, grant + "override-schema",
            EtcdError.EMERGENCY_DENIED, grant + "emergency-write",
            EtcdError.APPROVAL_REQUIRED,
                "Another user approves a draft with holdfast draft approve.",
            EtcdError.APPROVAL_DENIED, "",
            EtcdError.RESERVED_KEY, "")
        .entrySet()
        .stream()
        .filter(known -> told.startsWith(known.getKey().text()))
        .map(known -> new CommandFailure(ExitCodes.REFUSED, cannot(told), known.getValue()))
        .findFirst()
        .orElseGet(this::forbidden);
  }

  private String cannot(String told) {
    return "cannot " + task() + ": " + withoutOrigin(told).replaceFirst(" \\(at [^()]*\\)$", "");
  }

  /** For requests that are not the driver's; none of them writes. */
  CommandFailure of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    String text = status.getDescription() == null ? "" : status.getDescription();
    if (text.equals(USER_MISSING) || text.equals(SIGN_IN_REFUSED)) {
      return notSignedIn();
    }
    return switch (status.getCode()) {
      case UNAUTHENTICATED -> notSignedIn();
      case PERMISSION_DENIED -> forbidden();
      case DEADLINE_EXCEEDED -> unanswered("no response", false);
      case UNAVAILABLE, CANCELLED, INTERNAL, UNKNOWN ->
          unanswered(
              text.startsWith("etcdserver: ") ? withoutOrigin(text) : "connection lost", false);
      default ->
          new CommandFailure(
              ExitCodes.FAILED,
              "cannot " + task() + ": " + (text.isEmpty() ? status : withoutOrigin(text)),
              "");
    };
  }

  private String task() {
    return action.verb() + " " + action.object();
  }

  private CommandFailure notSignedIn() {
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
  private CommandFailure unanswered(String told, boolean outcomeUnknown) {
    Map<Obstacle, List<Endpoint>> obstacles = new EnumMap<>(Obstacle.class);
    EndpointCheck check = new EndpointCheck(access);
    for (Endpoint endpoint : access.endpoints()) {
      Optional<Obstacle> found = check.look(endpoint);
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

  private CommandFailure other(ErrorState state, String told, boolean outcomeUnknown) {
    Optional<EtcdError> detailed =
        Stream.of(EtcdError.INVALID_ROLLOUT, EtcdError.ROLLOUT_STATE, EtcdError.DRAFT_CONFLICT)
            .filter(error -> told.startsWith(error.text()))
            .findFirst();
    if (detailed.isPresent()) {
      // The detail says it all.
      return new CommandFailure(
          ExitCodes.FAILED, cannot(told).replaceFirst(": [a-z ]+ \\((.*)\\)$", ": $1"), "");
    }
    String remedy =
        switch (state) {
          case SPACE_EXCEEDED ->
              told.contains("the tenant's quota")
                  ? "Run holdfast tenant list to see the tenant's usage and quotas."
                  : "Delete keys and compact (holdfast compaction REVISION), then run holdfast"
                      + " alarm disarm; or raise --quota-backend-bytes.";
          case COMPACTED -> "That revision has been compacted. Specify a later revision.";
          case FUTURE_REVISION -> "That revision does not exist yet. Specify an earlier revision.";
          case LEASE_LOST ->
              action.permission().isEmpty()
                  ? "The lease has already expired or been revoked, and its keys are deleted."
                  : "The lease in --lease does not exist or has expired. Grant a new one.";
          case WRONG_STATE ->
              told.contains("root user does not")
                  ? "Authentication requires a user root with the root role. Run holdfast auth"
                      + " init to create it."
                  : "";
          default -> "";
        };
    return new CommandFailure(
        outcomeUnknown ? ExitCodes.UNCERTAIN : ExitCodes.FAILED,
        "cannot " + task() + ": " + withoutOrigin(told),
        remedy);
  }

  /** Messages of a store begin with the part of it that wrote them. */
  private static String withoutOrigin(String told) {
    return told.replaceFirst("^(etcdserver: (mvcc: )?|holdfast: )", "");
  }
}
