package io.holdfast.server.auth;

import java.util.List;

/**
 * On whose behalf something is done: what wire adapters hand to the use cases, and what a command
 * carries through the log. Immutable.
 */
public sealed interface Caller {
  /** Somebody who did not say who they are. Allowed everything while authentication is off. */
  Caller ANONYMOUS = new Anonymous(Origin.UNKNOWN);

  /** The cluster's own duties: leases that end, alarms it raises. Never made of a request. */
  Caller CLUSTER = new Cluster();

  /** See {@link #ANONYMOUS}. */
  record Anonymous(Origin origin) implements Caller {
    @Override
    public Caller from(Origin other) {
      return new Anonymous(other);
    }

    @Override
    public String describe() {
      return "Anonymous";
    }
  }

  /** See {@link #CLUSTER}. */
  record Cluster() implements Caller {
    @Override
    public Origin origin() {
      return Origin.UNKNOWN;
    }

    @Override
    public Caller from(Origin other) {
      return this;
    }

    @Override
    public String describe() {
      return "Cluster";
    }
  }

  /**
   * Somebody who has signed in, or whom a verified certificate names.
   *
   * @param authRevision of the users and permissions when the caller was recognized: what was
   *     admitted by older permissions than those in force is refused
   * @param roles those that a token of another issuer gives, beside the user's own
   * @param subject a digest of that token's issuer and subject, or empty; the log does not carry it
   * @param planning whether they read the keys that they may plan; see {@link AuthState#asPlanner}
   * @param tokenId the {@link IssuedToken#id} of their token, or empty; the log does not carry it
   */
  record SignedIn(
      String user,
      long authRevision,
      Origin origin,
      List<String> roles,
      String subject,
      boolean planning,
      String tokenId)
      implements Caller {
    public SignedIn {
      roles = List.copyOf(roles);
    }

    public SignedIn(String user, long authRevision, Origin origin, List<String> roles) {
      this(user, authRevision, origin, roles, "", false, "");
    }

    public SignedIn(String user, long authRevision) {
      this(user, authRevision, Origin.UNKNOWN, List.of());
    }

    @Override
    public Caller from(Origin other) {
      return new SignedIn(user, authRevision, other, roles, subject, planning, tokenId);
    }

    /** The same, recognized at another revision. */
    SignedIn at(long revision) {
      return new SignedIn(user, revision, origin, roles, subject, planning, tokenId);
    }

    public SignedIn withSubject(String given) {
      return new SignedIn(user, authRevision, origin, roles, given, planning, tokenId);
    }

    public SignedIn withTokenId(String given) {
      return new SignedIn(user, authRevision, origin, roles, subject, planning, given);
    }

    SignedIn asPlanner() {
      return new SignedIn(user, authRevision, origin, roles, subject, true, tokenId);
    }

    @Override
    public String describe() {
      return "user " + user;
    }
  }

  /** From where it is asked for, if that is audited. */
  Origin origin();

  /** The same caller from somewhere. */
  Caller from(Origin other);

  /** For logs: the name as far as there is one. */
  String describe();
}
