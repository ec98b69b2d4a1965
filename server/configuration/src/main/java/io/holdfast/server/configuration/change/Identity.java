package io.holdfast.server.configuration.change;

import io.holdfast.server.auth.Caller;

/**
 * Who wrote a draft or started a rollout. An OIDC user's name can change, and can pass to another
 * user; the issuer and subject cannot.
 *
 * @param name empty without authentication
 * @param subject see {@link Caller.SignedIn#subject}; empty for a local user, and in a record that
 *     a member below feature level 7 wrote last
 */
public record Identity(String name, String subject) {
  public static Identity of(Caller caller) {
    return caller instanceof Caller.SignedIn known
        ? new Identity(known.user(), known.subject())
        : new Identity("", "");
  }

  /**
   * Whether both are the same user. Compares the OIDC subjects if both have one, and otherwise the
   * names.
   */
  public boolean isSameAs(Identity other) {
    return subject.isEmpty() || other.subject.isEmpty()
        ? name.equals(other.name)
        : subject.equals(other.subject);
  }

  /**
   * Whether the caller could be this user, for checks that require a different user. Equal names
   * match even if the OIDC subjects differ, because some providers give a user one subject for each
   * client. The names of OIDC users are compared in any letter case.
   */
  public boolean couldBe(Caller caller) {
    Identity other = of(caller);
    boolean oidc =
        !subject.isEmpty()
            || !other.subject.isEmpty()
            || (caller instanceof Caller.SignedIn known && !known.roles().isEmpty());
    return isSameAs(other) || (oidc && name.equalsIgnoreCase(other.name));
  }
}
