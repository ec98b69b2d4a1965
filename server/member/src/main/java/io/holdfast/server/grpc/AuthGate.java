package io.holdfast.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.listener.CallLoop;
import io.holdfast.server.grpc.listener.CertifiedName;
import io.holdfast.server.grpc.listener.DeferredCall;
import io.holdfast.server.service.AuthService;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets through only calls that {@link AuthRules} allow, once authentication is on, and notes for
 * their handlers whose they are. What a call shows is noted before that too: it may last until
 * authentication is on.
 */
public final class AuthGate implements ServerInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String BEARER = "Bearer ";

  /** How the headers begin that a gateway of etcd's kind passes on. */
  private static final String OF_GATEWAY = "grpcgateway-";

  private final AuthService auth;
  private final boolean audited;
  private final Function<Throwable, StatusRuntimeException> failures;

  /**
   * @param audited whether callers are to say where they are
   */
  AuthGate(
      AuthService auth, boolean audited, Function<Throwable, StatusRuntimeException> failures) {
    this.auth = auth;
    this.audited = audited;
    this.failures = failures;
  }

  /**
   * A token that another member has just assigned is waited for: clients go from member to member.
   * So is a refusal: what another member has answered already may have let the caller in.
   */
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    boolean enabled = auth.isEnabled();
    Credential credential = credential(auth, audited, call, headers);
    if (!enabled && credential.isEmpty() && !audited) {
      return next.startCall(call, headers);
    }
    Context context = RequestSignIn.attach(headers, credential.attachedTo(Context.current()));
    if (!enabled) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    Supplier<ServerCall.Listener<Q>> start = () -> begin(credential, context, call, headers, next);
    if (credential.isAhead()) {
      return afterCatchingUp(start, failure -> refuse(call, failure));
    }
    try {
      check(call.getMethodDescriptor().getFullMethodName(), credential);
    } catch (StoreException refusal) {
      return afterCatchingUp(start, failure -> refuse(call, refusal));
    }
    return Contexts.interceptCall(context, call, headers, next);
  }

  /** Identifies the caller on demand, with the origin; an unknown caller is anonymous. */
  public static Supplier<Caller> callerOf(
      AuthService auth, ServerCall<?, ?> call, Metadata headers) {
    return credential(auth, true, call, headers)::callerOrNobody;
  }

  /** What a call shows of its caller. */
  private static Credential credential(
      AuthService auth, boolean audited, ServerCall<?, ?> call, Metadata headers) {
    Credential shown = new Credential(auth, token(headers), certifiedName(call, headers));
    return audited
        ? shown.from(
            CallerAddress.of(call, headers),
            call.getMethodDescriptor().getFullMethodName().replaceFirst("^.*\\.", ""))
        : shown;
  }

  /**
   * The call begins where it would have begun, not on the thread that tells the member's progress:
   * that one has other work, and handlers stay on the thread that they begin on.
   */
  private <Q> ServerCall.Listener<Q> afterCatchingUp(
      Supplier<ServerCall.Listener<Q>> start,
      Function<Throwable, ServerCall.Listener<Q>> whenImpossible) {
    DeferredCall<Q> deferred = new DeferredCall<>();
    auth.catchUp()
        .whenCompleteAsync(
            (done, failure) ->
                deferred.begin(failure == null ? start : () -> whenImpossible.apply(failure)),
            CallLoop.current());
    return deferred;
  }

  private <Q, R> ServerCall.Listener<Q> begin(
      Credential credential,
      Context context,
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next) {
    try {
      check(call.getMethodDescriptor().getFullMethodName(), credential);
    } catch (StoreException refusal) {
      return refuse(call, refusal);
    }
    return Contexts.interceptCall(context, call, headers, next);
  }

  private <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Throwable refusal) {
    call.close(failures.apply(refusal).getStatus(), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  private void check(String method, Credential credential) {
    AuthRules.Rule rule =
        AuthRules.of(method).orElseThrow(EtcdError.PERMISSION_DENIED::asException);
    if (rule == AuthRules.Rule.OPEN || rule == AuthRules.Rule.EACH_REQUEST) {
      return;
    }
    Caller caller = credential.caller();
    if (rule == AuthRules.Rule.ANYBODY) {
      return;
    }
    switch (rule) {
      case NAMED -> auth.checkSignedIn(caller);
      case USER -> auth.checkUser(caller);
      case PRIVILEGE -> auth.checkPrivilege(caller, AuthRules.privilegeOf(method));
      default -> auth.checkRoot(caller);
    }
  }

  /** A gateway calls with a certificate of its own, which does not say for whom it calls. */
  private static Optional<String> certifiedName(ServerCall<?, ?> call, Metadata headers) {
    Optional<String> name = CertifiedName.of(call, headers);
    if (name.isPresent()) {
      for (String key : headers.keys()) {
        if (key.startsWith(OF_GATEWAY)) {
          return Optional.empty();
        }
      }
    }
    return name;
  }

  private static Optional<String> token(Metadata headers) {
    String token = headers.get(TOKEN);
    if (token == null) {
      token = headers.get(AUTHORIZATION);
    }
    return Optional.ofNullable(token)
        .map(text -> text.startsWith(BEARER) ? text.substring(BEARER.length()) : text);
  }
}
