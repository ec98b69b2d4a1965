package io.holdfast.driver.discovery;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.RetryingWatch;
import io.holdfast.driver.shared.internal.TimeToLive;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Service registration and discovery. Immutable and thread-safe; it holds no resources.
 *
 * <p>An instance is a key {@code root/service/id} with a JSON document: {@code
 * {"id":"a1","address":"10.0.0.7","port":8080,"metadata":{"zone":"b"}}}. The service and ID are
 * URL-encoded in the key. Programs in any language can read and write such keys; those attached to
 * a lease disappear with their process.
 */
public final class Services {
  private static final String DEFAULT_ROOT = "services";
  private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
  private static final System.Logger LOG = System.getLogger(Services.class.getName());

  private final Connection connection;
  private final String root;
  private final Duration ttl;
  private final Optional<String> ownService;

  private Services(Connection connection, String root, Duration ttl, Optional<String> ownService) {
    this.connection = connection;
    this.root = root;
    this.ttl = ttl;
    this.ownService = ownService;
  }

  /** Returns the services under {@code services/}, with leases of {@link Lease#DEFAULT_TTL}. */
  public static Services of(Connection connection) {
    return of(connection, DEFAULT_ROOT);
  }

  /** Returns the services under {@code root/}, with leases of {@link Lease#DEFAULT_TTL}. */
  public static Services of(Connection connection, String root) {
    Objects.requireNonNull(connection, "connection");
    if (root.isEmpty()) {
      throw HoldfastException.invalidArgument("the root prefix for services must not be empty");
    }
    return new Services(connection, root, Lease.DEFAULT_TTL, Optional.empty());
  }

  /**
   * Returns a copy that registers instances with a different lease TTL.
   *
   * @param ttl how long an instance stays listed after its process exits; at least one second
   */
  public Services withTtl(Duration ttl) {
    return new Services(connection, root, TimeToLive.checked(ttl), ownService);
  }

  /** Returns a copy that refuses to register instances of any other service. */
  public Services registeringOnly(String service) {
    return new Services(connection, root, ttl, Optional.of(service));
  }

  /** Returns the sorted names of the services that have an instance. Blocks while it reads them. */
  public List<String> names() {
    String start = root + "/";
    try (Stream<KeyValue> all =
        connection.stream(RangeRequest.of(KeyRange.prefix(start)).keysOnly())) {
      return namesIn(all.map(KeyValue::key));
    } catch (HoldfastException failed) {
      throw Failures.naming(start, failed);
    }
  }

  private List<String> namesIn(Stream<Bytes> keys) {
    return keys.map(key -> key.asUtf8().substring(root.length() + 1))
        .filter(rest -> rest.indexOf('/') > 0)
        .map(rest -> rest.substring(0, rest.indexOf('/')))
        .distinct()
        .filter(BROKEN_ESCAPE.asPredicate().negate())
        .map(name -> URLDecoder.decode(name, StandardCharsets.UTF_8))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Calls the listener with the {@link #names}, initially and whenever they change, until the watch
   * is closed. Returns immediately, and keeps trying if the store is unreachable or denies access.
   *
   * @param listener runs on a callback thread
   */
  public Watch watchNames(Consumer<List<String>> listener) {
    Objects.requireNonNull(listener, "listener");
    return RetryingWatch.open(
        connection,
        WatchRequest.of(KeyRange.prefix(root + "/")).listingFirst(),
        new WatchListener() {
          private final Set<Bytes> keys = new HashSet<>();
          private Optional<List<String>> last = Optional.empty();

          @Override
          public void onEvents(WatchBatch batch) {
            for (WatchEvent event : batch.events()) {
              if (event.type() == WatchEvent.Type.DELETE) {
                keys.remove(event.keyValue().key());
              } else {
                keys.add(event.keyValue().key());
              }
            }
            report();
          }

          @Override
          public void onResync(WatchResync resync) {
            keys.clear();
            resync.keyValues().forEach(stored -> keys.add(stored.key()));
            report();
          }

          private void report() {
            Optional<List<String>> names = Optional.of(namesIn(keys.stream()));
            if (!names.equals(last)) {
              last = names;
              names.ifPresent(listener);
            }
          }
        });
  }

  /** Registers an instance, and logs when it is not listed. */
  public Registration register(String service, ServiceInstance instance) {
    String name = service + "/" + instance.id();
    return register(
        service,
        instance,
        new RegistrationListener() {
          private volatile boolean warned;

          @Override
          public void onNotListed(HoldfastException cause) {
            warned = true;
            LOG.log(
                System.Logger.Level.WARNING,
                "the service instance " + name + " is not listed: " + cause.getMessage());
          }

          @Override
          public void onListed() {
            if (warned) {
              LOG.log(System.Logger.Level.INFO, "the service instance " + name + " is listed now");
            }
          }
        });
  }

  /**
   * Registers an instance until the registration is closed. Returns immediately, even if the store
   * is unreachable; use {@link Registration#awaitListed} or the listener for the outcome.
   *
   * <p>If an ID is registered more than once, the last registration is listed.
   */
  public Registration register(
      String service, ServiceInstance instance, RegistrationListener listener) {
    Objects.requireNonNull(listener, "listener");
    if (ownService.isPresent() && !ownService.get().equals(service)) {
      throw HoldfastException.invalidArgument(
          "cannot register as "
              + service
              + "; this application registers only as "
              + ownService.get());
    }
    Bytes key = prefix(service).concat(Bytes.utf8(InstanceFormat.escape(instance.id())));
    LeasedRegistration registration =
        new LeasedRegistration(connection, key, instance, ttl, listener);
    registration.start();
    return registration;
  }

  /** Watches the instances of a service. */
  public ServiceList list(String service) {
    return list(service, (List<ServiceInstance> instances) -> {});
  }

  /**
   * Watches the instances of a service and notifies the listener until the list is closed. Returns
   * immediately; {@link ServiceList#awaitListing} waits until the list is loaded.
   */
  public ServiceList list(String service, ServiceListener listener) {
    Objects.requireNonNull(listener, "listener");
    Bytes prefix = prefix(service);
    WatchedServiceList list = new WatchedServiceList(connection, prefix, listener, ttl);
    list.follow(
        RetryingWatch.open(
            connection, WatchRequest.of(KeyRange.prefix(prefix)).listingFirst(), list.watcher()));
    return list;
  }

  private Bytes prefix(String service) {
    if (service.isEmpty()) {
      throw HoldfastException.invalidArgument("a service needs a name");
    }
    return Bytes.utf8(root + "/" + InstanceFormat.escape(service) + "/");
  }
}
