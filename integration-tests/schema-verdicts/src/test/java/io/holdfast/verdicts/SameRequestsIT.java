package io.holdfast.verdicts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.RealStore;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an instance sends to the store, as a proxy between the two sees it. */
@Tag("process")
@Tag("library-features")
class SameRequestsIT {
  /** Up to where a key has the ID of a lease or an instance. */
  private static final Pattern KEYS =
      Pattern.compile("config/[a-z,]+/|holdfast/(instances|rollouts|schemas)/[a-z]+/|kafka");

  private static final String WITHOUT_NAMED_LAYERS =
      """
      etcdserverpb.KV/Put holdfast/instances/shop/ config/shop,prod/ config/shop/ config/application,prod/ config/application/
      etcdserverpb.KV/Range config/application,prod/
      etcdserverpb.KV/Range config/application/
      etcdserverpb.KV/Range config/shop,prod/
      etcdserverpb.KV/Range config/shop/
      etcdserverpb.KV/Range holdfast/rollouts/chosen/
      etcdserverpb.Maintenance/Status
      etcdserverpb.Watch/Watch config/application,prod/
      etcdserverpb.Watch/Watch config/application/
      etcdserverpb.Watch/Watch config/shop,prod/
      etcdserverpb.Watch/Watch config/shop/
      etcdserverpb.Watch/Watch holdfast/rollouts/chosen/
      holdfastpb.Rollouts/Join config/shop,prod/ config/shop/ config/application,prod/ config/application/
      """;

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException failure) {
            throw new UncheckedIOException(failure);
          }
        }
      };

  private final Set<String> requests = new ConcurrentSkipListSet<>();

  @Test
  void anInstanceWithoutNamedLayersReadsOnlyItsLayersAndTheList() throws Exception {
    assertEquals(WITHOUT_NAMED_LAYERS, requestsOf(Map.of(), 5));
  }

  @Test
  void oneWithThemAlsoWatchesAndReportsThose() throws Exception {
    List<String> further =
        requestsOf(Map.of("holdfast.config.shared-layers", "kafka"), 7)
            .lines()
            .filter(line -> line.contains("kafka"))
            .toList();
    for (String method : List.of("Watch/Watch", "KV/Put")) {
      assertTrue(
          further.stream().anyMatch(line -> line.contains(method)), method + " in " + further);
    }
  }

  /**
   * Each method with the keys that one of its messages names, from the start to the first report.
   */
  private String requestsOf(Map<String, String> more, int layers) throws Exception {
    try (RealStore process = RealStore.borrow();
        Connection store = Drivers.connect(process.url() + "?requestTimeout=60s")) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(process.endpoint(), InsecureChannelCredentials.create()).build();
      Server proxy =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .fallbackHandlerRegistry(forwardingTo(channel))
              .build()
              .start();
      try {
        Map<String, String> settings = new HashMap<>(more);
        settings.put(
            "holdfast.config.url",
            "etcd://127.0.0.1:" + proxy.getPort() + "?connectTimeout=60s&requestTimeout=60s");
        settings.put("holdfast.config.application", "shop");
        settings.put("holdfast.config.report", "true");
        store.put("config/shop/greeting", "hello");
        SmallRyeConfig config =
            new SmallRyeConfigBuilder()
                .withProfile("prod")
                .addDiscoveredSources()
                .withSources(new PropertiesConfigSource(settings, "settings", 400))
                .build();
        RunningShop.await(() -> store.range(KeyRange.prefix("holdfast/instances/")).count() > 0);
        // Other threads open the streams, possibly after the first report.
        RunningShop.await(() -> countOf("Rollouts/Join") > 0 && countOf("Watch/Watch") >= layers);
        for (ConfigSource source : config.getConfigSources()) {
          if (source instanceof AutoCloseable holdfast) {
            holdfast.close();
          }
        }
      } finally {
        proxy.shutdownNow();
        channel.shutdownNow();
      }
    }
    // Whether a lease is renewed depends on the speed of the machine.
    return requests.stream()
        .filter(line -> !line.contains("Lease/"))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  private long countOf(String method) {
    return requests.stream().filter(line -> line.contains(method)).count();
  }

  private HandlerRegistry forwardingTo(Channel channel) {
    return new HandlerRegistry() {
      @Override
      public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
        MethodDescriptor<byte[], byte[]> method =
            MethodDescriptor.newBuilder(BYTES, BYTES)
                .setFullMethodName(name)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        return ServerMethodDefinition.create(
            method,
            ServerCalls.asyncBidiStreamingCall(
                responses ->
                    recording(
                        name,
                        ClientCalls.asyncBidiStreamingCall(
                            channel.newCall(method, CallOptions.DEFAULT), responses))));
      }
    };
  }

  private StreamObserver<byte[]> recording(String method, StreamObserver<byte[]> next) {
    return new StreamObserver<>() {
      @Override
      public void onNext(byte[] message) {
        requests.add(
            KEYS.matcher(new String(message, StandardCharsets.ISO_8859_1))
                .results()
                .map(key -> " " + key.group())
                .distinct()
                .collect(Collectors.joining("", method, "")));
        next.onNext(message);
      }

      @Override
      public void onError(Throwable failure) {
        next.onError(failure);
      }

      @Override
      public void onCompleted() {
        next.onCompleted();
      }
    };
  }
}
