package io.holdfast.server.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.server.tls.TlsMaterial;
import io.netty.handler.ssl.SslContext;

/** gRPC shows a failed handshake only to calls. This passes it on to the choice of the provider. */
record TlsFailureReporter(SslContext context, String host) implements ClientInterceptor {
  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.getCause() != null) {
                  TlsMaterial.connectionFailed(context, host, status.getCause());
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
