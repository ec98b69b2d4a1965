package io.holdfast.benchmarks.fleet;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The generated instances, and the changes that are being delivered to them. Not thread-safe. */
final class Fleet {
  /**
   * The number of applications whose instances have their own threads. They simulate processes that
   * do not wait while the rest of the fleet reads a change.
   */
  static final int SEPARATE_APPLICATIONS = 20;

  private static final long POLL_MILLIS = 20;

  /** A value that some instances have yet to get. */
  private record Delivery(Set<GeneratedInstance> missing, CompletableFuture<Long> endNanos) {}

  private final String url;
  private final Path certificates;
  private final SharedTransport separate = new SharedTransport();
  private final SharedTransport shared = new SharedTransport();
  private final List<GeneratedInstance> instances = new ArrayList<>();
  private final Map<Bytes, Delivery> deliveries = new ConcurrentHashMap<>();
  private final Connection administrator;

  Fleet(String endpoints, Path certificates) {
    this.url = "etcd://" + endpoints;
    this.certificates = certificates;
    Properties properties = new Properties();
    properties.putAll(credentials("root"));
    properties.setProperty("requestTimeout", "2m");
    // Keep the connection alive, or a change would first wait for a handshake.
    properties.setProperty("keepAliveTime", "1h");
    this.administrator = separate.connect(url, properties);
  }

  Connection administrator() {
    return administrator;
  }

  List<GeneratedInstance> instances() {
    return instances;
  }

  List<GeneratedInstance> instancesOf(int application) {
    int first = application * Applications.INSTANCES_EACH;
    return instances.subList(first, first + Applications.INSTANCES_EACH);
  }

  private Map<String, String> trust() {
    return new HashMap<>(
        Map.of("tls", "verify-full", "rootcert", certificates.resolve("ca.pem").toString()));
  }

  private Map<String, String> credentials(String user) {
    Map<String, String> properties = trust();
    properties.put("cert", certificates.resolve(user + ".pem").toString());
    properties.put("key", certificates.resolve(user + ".key").toString());
    return properties;
  }

  /** Measures how long locks take to pass on while a member is frozen; see {@link FrozenMember}. */
  double secondsToPassLocksOn(String frozenPid) throws IOException, InterruptedException {
    Properties root = new Properties();
    root.putAll(credentials("root"));
    return FrozenMember.secondsToPassOn(administrator.endpoints(), root, frozenPid);
  }

  /** Returns the percentage of the instances that are connected to the busiest member. */
  double fullestPercent() {
    return 100.0
        * Collections.max(
            instances.stream()
                .collect(Collectors.groupingBy(GeneratedInstance::member, Collectors.counting()))
                .values())
        / instances.size();
  }

  /**
   * Moves later connections to other event loops. Call it before many connections are opened at
   * once.
   */
  void separateNewConnections() {
    shared.separateNewConnections();
  }

  /** Starts the next instance in the background. */
  GeneratedInstance start(boolean byPassword) {
    int application = instances.size() / Applications.INSTANCES_EACH;
    String name = Applications.name(application);
    Map<String, String> properties = byPassword ? trust() : credentials(name);
    if (byPassword) {
      properties.put("user", Applications.passwordUser(application));
      properties.put("password", Applications.password(application));
    }
    GeneratedInstance instance =
        new GeneratedInstance(
            application < SEPARATE_APPLICATIONS ? separate : shared,
            url,
            properties,
            name,
            List.of(Applications.PROFILE),
            this::arrived);
    instances.add(instance);
    return instance;
  }

  /**
   * Writes a new value to an application's layer, and repeats the put if it fails.
   *
   * @return the time at which the last of the readers has it
   */
  CompletableFuture<Long> change(String application, Collection<GeneratedInstance> readers) {
    String value = Long.toString(System.nanoTime());
    Delivery delivery = new Delivery(ConcurrentHashMap.newKeySet(), new CompletableFuture<>());
    delivery.missing.addAll(readers);
    deliveries.put(Bytes.utf8(value), delivery);
    put(Applications.layer(application) + Applications.CHANGED, value, delivery);
    return delivery.endNanos;
  }

  private void put(String key, String value, Delivery delivery) {
    administrator
        .async()
        .put(key, value)
        .whenComplete(
            (written, failure) -> {
              if (failure instanceof HoldfastException known && known.isTransient()) {
                put(key, value, delivery);
              } else if (failure != null) {
                delivery.endNanos.completeExceptionally(failure);
              }
            });
  }

  private void arrived(GeneratedInstance instance, KeyValue key) {
    Delivery delivery = deliveries.get(key.value());
    if (delivery != null && delivery.missing.remove(instance) && delivery.missing.isEmpty()) {
      deliveries.remove(key.value());
      delivery.endNanos.complete(System.nanoTime());
    }
  }

  /** Returns whether an instance watches its layers, and the store has its latest report. */
  static boolean isCurrent(GeneratedInstance instance) {
    return !instance.member().isEmpty() && instance.report().isWritten();
  }

  /** Waits until each instance has met the condition, and returns whether that happened in time. */
  static boolean await(
      Collection<GeneratedInstance> all, Predicate<GeneratedInstance> condition, Duration patience)
      throws InterruptedException {
    long begin = System.nanoTime();
    for (GeneratedInstance instance : all) {
      while (!condition.test(instance)) {
        if (System.nanoTime() - begin > patience.toNanos()) {
          return false;
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
    return true;
  }
}
