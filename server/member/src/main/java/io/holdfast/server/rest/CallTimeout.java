package io.holdfast.server.rest;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header {@code Grpc-Timeout}, by which a client says how long its call may take: a whole
 * number and a unit, as in gRPC itself. None, and a time of 0, are no limit.
 *
 * @param nanos 0 for no limit
 */
record CallTimeout(long nanos) implements ClientInterceptor {
  static final String HEADER = "Grpc-Timeout";
  private static final String LATE = "context deadline exceeded";
  private static final Pattern FORM = Pattern.compile("(\\d{1,18})([HMSmun])");

  /**
   * @param header null when absent
   * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT when it cannot be read
   */
  static CallTimeout of(String header) {
    if (header == null) {
      return new CallTimeout(0);
    }
    Matcher matcher = FORM.matcher(header);
    if (!matcher.matches()) {
      throw JsonMessages.invalid(
          HEADER + " must be a number and a unit (H, M, S, m, u or n), such as 5S");
    }
    return new CallTimeout(unit(matcher.group(2)).toNanos(Long.parseLong(matcher.group(1))));
  }

  private static TimeUnit unit(String letter) {
    return switch (letter) {
      case "H" -> TimeUnit.HOURS;
      case "M" -> TimeUnit.MINUTES;
      case "S" -> TimeUnit.SECONDS;
      case "m" -> TimeUnit.MILLISECONDS;
      case "u" -> TimeUnit.MICROSECONDS;
      default -> TimeUnit.NANOSECONDS;
    };
  }

  /** The channel, with the limit on every call that is begun from now on. */
  Channel on(Channel channel) {
    return nanos == 0 ? channel : ClientInterceptors.intercept(channel, this);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS))) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(new PlainDeadline<>(listener), headers);
      }
    };
  }

  /** gRPC's text tells where inside the process the time went; clients match on etcd's. */
  private static final class PlainDeadline<R> extends SimpleForwardingClientCallListener<R> {
    PlainDeadline(ClientCall.Listener<R> listener) {
      super(listener);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      boolean late = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
      super.onClose(late ? status.withDescription(LATE) : status, trailers);
    }
  }
}
