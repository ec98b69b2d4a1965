package io.holdfast.driver.internal.observe;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * A span for each request, with the attributes that OpenTelemetry has for databases. Loaded only
 * where it is present.
 */
final class OpenTelemetrySpans implements Observer {
  /** Older versions cannot be asked whether there is a global instance. */
  private final boolean canAsk =
      Arrays.stream(GlobalOpenTelemetry.class.getMethods())
          .anyMatch(method -> method.getName().equals("isSet"));

  @Override
  public Ending requestBegins(RequestName name) {
    if (name.isBackground() || !isInUse()) {
      return null;
    }
    Span span =
        GlobalOpenTelemetry.getTracer("io.holdfast.driver")
            .spanBuilder(name.toString())
            .setSpanKind(SpanKind.CLIENT)
            .setAttribute("db.system.name", "etcd")
            .setAttribute("db.operation.name", name.toString())
            .startSpan();
    return span.isRecording() ? outcome -> end(span, outcome) : null;
  }

  /** To get an instance that nobody has set would keep the application from setting one. */
  private boolean isInUse() {
    return canAsk ? GlobalOpenTelemetry.isSet() : Span.current().getSpanContext().isValid();
  }

  private static void end(Span span, Outcome outcome) {
    int colon = outcome.endpoint().lastIndexOf(':');
    if (colon > 0) {
      String host = outcome.endpoint().substring(0, colon);
      span.setAttribute("server.address", host.replace("[", "").replace("]", ""));
      span.setAttribute("server.port", Long.parseLong(outcome.endpoint().substring(colon + 1)));
    }
    if (outcome.isFailure()) {
      span.setAttribute("db.response.status_code", outcome.code());
      span.setAttribute("error.type", outcome.text());
      span.setStatus(StatusCode.ERROR);
    }
    span.end();
  }

  @Override
  public void watchInterrupted(String endpoint, String reason) {
    // Belongs to no trace.
  }

  @Override
  public void watchResumed(String endpoint, long interruptedNanos) {
    // Belongs to no trace.
  }

  @Override
  public void leaseLost(long id, String reason) {
    // Belongs to no trace.
  }

  @Override
  public UnaryOperator<Runnable> callersContext() {
    Context context = Context.current();
    return context == Context.root() ? null : context::wrap;
  }
}
