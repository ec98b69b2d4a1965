package io.holdfast.server.grpc;

import io.grpc.Context;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.AuthService;
import java.util.Optional;

/**
 * What a call shows of its caller, for as long as it lasts. Streams outlive tokens and permissions:
 * each of their requests asks anew who the caller is.
 */
public final class Credential {
  private static final Credential NONE =
      new Credential(null, Optional.empty(), Optional.empty(), Origin.UNKNOWN);
  private static final Context.Key<Credential> KEY =
      Context.keyWithDefault("holdfast-credential", NONE);

  private final AuthService auth;
  private final Optional<String> token;
  private final Optional<String> certifiedName;

  /** Without a time. */
  private final Origin origin;

  /** Who {@link #callerOfLasting} has found. */
  private volatile Optional<Caller.SignedIn> known = Optional.empty();

  /**
   * @param auth asked who it is; not needed for nobody
   * @param certifiedName the name in the caller's certificate, which counts without a token only
   */
  Credential(AuthService auth, Optional<String> token, Optional<String> certifiedName) {
    this(auth, token, certifiedName, Origin.UNKNOWN);
  }

  private Credential(
      AuthService auth, Optional<String> token, Optional<String> certifiedName, Origin origin) {
    this.auth = auth;
    this.token = token;
    this.certifiedName = certifiedName;
    this.origin = origin;
  }

  /** The same of somebody whose doings are audited. */
  Credential from(String address, String call) {
    return new Credential(auth, token, certifiedName, new Origin(address, call, 0));
  }

  /** From where and when something is asked for now; nothing of it where nobody audits. */
  private Origin origin() {
    return origin.equals(Origin.UNKNOWN)
        ? origin
        : new Origin(origin.address(), origin.call(), System.currentTimeMillis());
  }

  /** That of the call whose handler runs on this thread. */
  public static Credential current() {
    return KEY.get();
  }

  Context attachedTo(Context context) {
    return context.withValue(KEY, this);
  }

  /** Whether it shows nothing. */
  boolean isEmpty() {
    return token.isEmpty() && certifiedName.isEmpty();
  }

  /** Whether it is, or may be, of a change that this member has not applied yet. */
  boolean isAhead() {
    return token.isPresent()
        ? auth.isAhead(token.get())
        : certifiedName.isPresent() && !auth.isUser(certifiedName.get());
  }

  /**
   * Who the caller is now; a token's life begins anew. Nobody while authentication is off, whatever
   * is shown: tokens have ended with it.
   *
   * @throws StoreException INVALID_AUTH_TOKEN, AUTH_REVISION_OLD
   */
  public Caller caller() {
    return located(recognized());
  }

  /** The same; whoever is not recognized is nobody. */
  Caller callerOrNobody() {
    try {
      return caller();
    } catch (StoreException unknown) {
      return located(Caller.ANONYMOUS);
    }
  }

  /** The auth revision at which the caller is recognized now; 0 for an unknown caller. */
  long authRevision() {
    return callerOrNobody() instanceof Caller.SignedIn user ? user.authRevision() : 0;
  }

  private Caller located(Caller who) {
    return origin.equals(Origin.UNKNOWN) ? who : who.from(origin());
  }

  private Caller recognized() {
    if (isEmpty() || !auth.isEnabled()) {
      return Caller.ANONYMOUS;
    }
    return token.isPresent()
        ? auth.recognize(token.get())
        : auth.certified(certifiedName.orElseThrow());
  }

  /**
   * Who the caller is at a step of a call that may last longer than a token lives. Who was
   * recognized once stays that, until the user is deleted or gets another password.
   *
   * @throws StoreException as {@link #caller}
   */
  Caller callerOfLasting() {
    // Not by a method reference: that needs the service even where nobody is known.
    Caller now =
        known
            .flatMap(user -> auth.renewed(user))
            .map(Caller.class::cast)
            .orElseGet(this::recognized);
    if (now instanceof Caller.SignedIn user) {
      known = Optional.of(user);
    }
    return located(now);
  }

  /** The same of a call that waits and asks now and then; whoever is not recognized is nobody. */
  Caller callerOfWait() {
    try {
      return callerOfLasting();
    } catch (StoreException ended) {
      return Caller.ANONYMOUS;
    }
  }
}
