package io.holdfast.scenarios.longcalls;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Asks one member after the other until one answers: for calls that may be made twice. */
final class PatientClient {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final Supplier<List<String>> endpoints;

  /**
   * @param endpoints of the members that may be asked, looked up each time
   */
  PatientClient(Supplier<List<String>> endpoints) {
    this.endpoints = endpoints;
  }

  <T> T ask(Function<ManagedChannel, T> call) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      for (String endpoint : endpoints.get()) {
        ManagedChannel channel =
            Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
        try {
          return call.apply(channel);
        } catch (StatusRuntimeException e) {
          if (System.nanoTime() > end) {
            throw e;
          }
        } finally {
          channel.shutdownNow();
        }
      }
      Thread.sleep(50);
    }
  }
}
