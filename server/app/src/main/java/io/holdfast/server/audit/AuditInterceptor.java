package io.holdfast.server.audit;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.AuthGate;
import io.holdfast.server.grpc.AuthRules;
import io.holdfast.server.service.AuthService;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Audits calls that are refused, as for lack of permission or space, and admin calls that are not
 * in the Raft log. State changes are audited by every member when it applies them.
 */
final class AuditInterceptor implements ServerInterceptor {
  private static final Set<EtcdError> REFUSALS =
      Set.of(
          EtcdError.USER_NAME_IS_EMPTY,
          EtcdError.PERMISSION_DENIED,
          EtcdError.INVALID_AUTH_TOKEN,
          EtcdError.AUTHENTICATION_FAILED,
          EtcdError.NO_SPACE,
          EtcdError.SCHEMA_VIOLATION,
          EtcdError.SCHEMA_OVERRIDE_DENIED,
          EtcdError.APPROVAL_REQUIRED,
          EtcdError.APPROVAL_DENIED,
          EtcdError.EMERGENCY_DENIED,
          EtcdError.RESERVED_KEY,
          EtcdError.QUOTA_OF_KEYS,
          EtcdError.QUOTA_OF_BYTES,
          EtcdError.QUOTA_OF_LEASES,
          EtcdError.QUOTA_OF_REQUESTS);

  private final AuditedRequests requests;
  private final AuthService auth;

  AuditInterceptor(AuditTrail trail, AuthService auth) {
    this.requests = new AuditedRequests(trail);
    this.auth = auth;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    NotedCall<Q, R> noted = new NotedCall<>(call, AuthGate.callerOf(auth, call, headers));
    return new SimpleForwardingServerCallListener<>(next.startCall(noted, headers)) {
      @Override
      public void onMessage(Q message) {
        noted.request = message;
        super.onMessage(message);
      }
    };
  }

  private final class NotedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Supplier<Caller> caller;
    private volatile Object request;

    NotedCall(ServerCall<Q, R> call, Supplier<Caller> caller) {
      super(call);
      this.caller = caller;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      Optional<EtcdError> refusal =
          StoreException.decode(status.getDescription())
              .map(StoreException::error)
              .filter(REFUSALS::contains);
      if (refusal.isPresent()
          || status.isOk() && AuthRules.isInNoLog(getMethodDescriptor().getFullMethodName())) {
        note(refusal);
      }
      super.close(status, trailers);
    }

    private void note(Optional<EtcdError> refusal) {
      Caller known = caller.get();
      RequestSubject subject = RequestSubject.of(request);
      requests.observe(known, known.origin(), subject.keys(), subject.names(), refusal);
    }
  }
}
