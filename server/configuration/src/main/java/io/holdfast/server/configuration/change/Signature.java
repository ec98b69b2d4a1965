package io.holdfast.server.configuration.change;

import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.User;
import java.util.List;
import java.util.Optional;

/**
 * What is stored, besides the name, about a user who approved or started a rollout, so that their
 * permissions can be checked again later.
 *
 * @param authRevision the revision of the users and roles when they acted; 0 in the record of an
 *     earlier release
 * @param tokenRoles the roles in their OIDC token
 * @param local whether the store had a user of that name
 * @param subject see {@link Identity#subject}
 */
public record Signature(long authRevision, List<String> tokenRoles, boolean local, String subject) {
  public static final Signature NONE = new Signature(0, List.of(), true, "");

  public static Signature of(AuthState auth, Caller caller) {
    return caller instanceof Caller.SignedIn known
        ? new Signature(
            auth.revision(), known.roles(), auth.users().containsKey(known.user()), known.subject())
        : NONE;
  }

  /**
   * Returns the user with their current permissions, or empty if they were deleted or have a new
   * password.
   */
  public Optional<Caller> caller(AuthState auth, String name) {
    User user = auth.users().get(name);
    boolean same =
        !local
            || (user != null && (authRevision == 0 || user.credentialRevision() <= authRevision));
    return same
        ? Optional.of(auth.fromOutside(name, tokenRoles).withSubject(subject))
        : Optional.empty();
  }
}
