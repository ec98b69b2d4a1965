package io.holdfast.server.auth;

import io.holdfast.server.error.EtcdError;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tokens whose users have signed out, until an hour after they have expired. Immutable. */
public final class RevokedTokens {
  static final RevokedTokens NONE = new RevokedTokens(List.of());

  /** Bounds the memory and the log entries that one user, or all anonymous callers, can cause. */
  static final int PER_USER_MAX = 1_000;

  /** Allows for clocks that differ, and for streams that check their caller only now and then. */
  static final long MARGIN_MILLIS = 3_600_000;

  private final Map<String, IssuedToken> byId = new HashMap<>();

  RevokedTokens(Collection<IssuedToken> tokens) {
    tokens.forEach(token -> byId.put(token.id(), token));
  }

  public boolean contains(String id) {
    return byId.containsKey(id);
  }

  /** Throws TOO_MANY_REQUESTS if no further token of this user can be revoked now. */
  public void checkRoom(String user, long nowMillis) {
    long held =
        byId.values().stream()
            .filter(token -> token.user().equals(user) && !isObsolete(token, nowMillis))
            .count();
    if (held >= PER_USER_MAX) {
      throw EtcdError.TOO_MANY_REQUESTS.asException();
    }
  }

  Collection<IssuedToken> all() {
    return byId.values();
  }

  static boolean isObsolete(IssuedToken token, long nowMillis) {
    return token.endMillis() < nowMillis - MARGIN_MILLIS;
  }
}
