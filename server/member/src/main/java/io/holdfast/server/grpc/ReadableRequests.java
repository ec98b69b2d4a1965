package io.holdfast.server.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.server.error.EtcdError;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses a request that cannot be read, and says why. The library would answer that the
 * application failed, and log it as such.
 */
final class ReadableRequests {
  private ReadableRequests() {}

  /** The same service, which answers INVALID_ARGUMENT to what is no request of its methods. */
  static ServerServiceDefinition of(ServerServiceDefinition service) {
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      methods.add(readable(method));
    }
    return withMethods(service.getServiceDescriptor(), methods);
  }

  /** Binds a service to methods with other marshallers than its own. */
  static ServerServiceDefinition withMethods(
      ServiceDescriptor service, List<ServerMethodDefinition<?, ?>> methods) {
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getName())
            .setSchemaDescriptor(service.getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder result = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(result::addMethod);
    return result.build();
  }

  private static <Q, R> ServerMethodDefinition<Q, R> readable(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
    Reader<Q> reader = Reader.of((PrototypeMarshaller<Q>) descriptor.getRequestMarshaller());
    return ServerMethodDefinition.create(
        descriptor.toBuilder(reader, descriptor.getResponseMarshaller()).build(),
        (call, headers) ->
            new Refusing<>(method.getServerCallHandler().startCall(call, headers), call, reader));
  }

  /**
   * Reads requests. What cannot be read becomes one of two messages that stand for all such: a
   * marshaller can refuse nothing itself.
   */
  private record Reader<Q>(Marshaller<Q> messages, Q tooDeep, Q malformed)
      implements Marshaller<Q> {

    static <Q> Reader<Q> of(PrototypeMarshaller<Q> messages) {
      return new Reader<>(messages, another(messages), another(messages));
    }

    /** An empty message that is no other one. */
    @SuppressWarnings("unchecked") // A builder makes messages of the type that it comes from.
    private static <Q> Q another(PrototypeMarshaller<Q> messages) {
      return (Q) ((Message) messages.getMessagePrototype()).newBuilderForType().build();
    }

    @Override
    public InputStream stream(Q message) {
      return messages.stream(message);
    }

    @Override
    public Q parse(InputStream bytes) {
      try {
        return messages.parse(bytes);
      } catch (StatusRuntimeException unreadable) {
        return isTooDeep(unreadable.getCause()) ? tooDeep : malformed;
      }
    }

    /** The library has no other sign of it than its text. */
    private static boolean isTooDeep(Throwable cause) {
      return cause instanceof InvalidProtocolBufferException
          && cause.getMessage().contains("too many levels of nesting");
    }
  }

  /** To its handler, a call with such a message is cancelled. */
  private static final class Refusing<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final Reader<Q> reader;
    private boolean refused;

    Refusing(ServerCall.Listener<Q> handler, ServerCall<Q, ?> call, Reader<Q> reader) {
      super(handler);
      this.call = call;
      this.reader = reader;
    }

    @Override
    public void onMessage(Q message) {
      if (message == reader.tooDeep) {
        refuse(Failures.status(EtcdError.NESTED_TOO_DEEP));
      } else if (message == reader.malformed) {
        refuse(
            Status.INVALID_ARGUMENT.withDescription(
                "the request is not a valid protobuf message for "
                    + call.getMethodDescriptor().getFullMethodName()));
      } else if (!refused) {
        super.onMessage(message);
      }
    }

    private void refuse(Status status) {
      if (!refused) {
        refused = true;
        call.close(status, new Metadata());
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
      }
    }

    @Override
    public void onComplete() {
      if (refused) {
        super.onCancel();
      } else {
        super.onComplete();
      }
    }
  }
}
