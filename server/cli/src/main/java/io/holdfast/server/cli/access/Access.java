package io.holdfast.server.cli.access;

import io.grpc.StatusRuntimeException;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.server.cli.access.Endpoint.Security;
import io.holdfast.server.cli.access.OptionValues.Value;
import java.io.InputStream;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/**
 * How to reach a store, checked: where, as whom, how protected, and how long to try.
 *
 * @param secure whether TLS is spoken
 * @param authority whose signatures count; empty for those that the Java runtime trusts
 * @param certificate to show to a store that asks for one, with its key
 * @param dialTimeout for one member to accept a connection
 * @param commandTimeout for one request, with every retry
 */
public record Access(
    List<Endpoint> endpoints,
    boolean secure,
    Optional<Path> authority,
    Optional<Path> certificate,
    Optional<Path> key,
    Optional<Login> login,
    Duration dialTimeout,
    Duration commandTimeout) {

  static Access from(OptionValues options, InputStream input, Login.Prompt prompt) {
    Optional<Path> authority = file(options, "cacert");
    Optional<Path> certificate = file(options, "cert");
    Optional<Path> key = file(options, "key");
    if (certificate.isPresent() != key.isPresent()) {
      throw CommandFailure.usage(
          certificate.isPresent() ? "--cert requires --key" : "--key requires --cert",
          "Specify both the client certificate and its private key.");
    }
    boolean certificateGiven = authority.isPresent() || certificate.isPresent();
    List<Endpoint> endpoints =
        Endpoint.list(
            DiscoveredEndpoints.find(options, certificateGiven)
                .or(() -> options.find("endpoints"))
                .orElse(new Value(OptionValues.Source.FLAG, "endpoints", "localhost:2379")));
    boolean secure = isSecure(endpoints, certificateGiven);
    Duration dialTimeout = Durations.of(options, "dial-timeout", "2s");
    Duration commandTimeout = Durations.of(options, "command-timeout", "5s");
    // Last: nobody types a password only to read that something else is wrong.
    Optional<Login> login = Login.from(options, input, prompt);
    return new Access(
        endpoints, secure, authority, certificate, key, login, dialTimeout, commandTimeout);
  }

  /** In plain text, as nobody. */
  public static Access plain(List<String> endpoints) {
    Map<String, String> only = Map.of("endpoints", String.join(",", endpoints));
    return from(
        new OptionValues(only, Map.of()), InputStream.nullInputStream(), ask -> Optional.empty());
  }

  private static Optional<Path> file(OptionValues options, String option) {
    Optional<Value> given = options.find(option).filter(value -> !value.text().isEmpty());
    Optional<Path> file = given.map(value -> Path.of(value.text()));
    if (file.isPresent() && !Files.isReadable(file.get())) {
      boolean exists = Files.exists(file.get());
      throw CommandFailure.usage(
          given.get().name()
              + "="
              + file.get()
              + (exists ? ": permission denied" : ": no such file"),
          "Specify a readable PEM file.");
    }
    return file;
  }

  private static boolean isSecure(List<Endpoint> endpoints, boolean certificateGiven) {
    boolean tls = endpoints.stream().anyMatch(one -> one.security() == Security.TLS);
    boolean plain = endpoints.stream().anyMatch(one -> one.security() == Security.PLAIN);
    if (tls && plain) {
      throw CommandFailure.usage(
          "the endpoints mix http:// and https://", "Use the same scheme for all endpoints.");
    }
    return tls || (!plain && certificateGiven);
  }

  /** The same for other endpoints, which may speak otherwise. */
  public Access to(String option, String list) {
    List<Endpoint> others = Endpoint.list(new Value(OptionValues.Source.FLAG, option, list));
    return new Access(
        others,
        isSecure(others, authority.isPresent() || certificate.isPresent()),
        authority,
        certificate,
        key,
        login,
        dialTimeout,
        commandTimeout);
  }

  /** The same as somebody else. */
  public Access as(String name, String password) {
    return new Access(
        endpoints,
        secure,
        authority,
        certificate,
        key,
        Optional.of(new Login(name, password)),
        dialTimeout,
        commandTimeout);
  }

  /** The same with another time for each request. */
  public Access withCommandTimeout(Duration timeout) {
    return new Access(endpoints, secure, authority, certificate, key, login, dialTimeout, timeout);
  }

  /**
   * The same for one member alone.
   *
   * @param endpoint as a connection or a member tells it: {@code host:port}, or a URL
   */
  public Access toOne(String endpoint) {
    return to(
        "endpoints",
        endpoint.contains("://") ? endpoint : (secure ? "https://" : "http://") + endpoint);
  }

  /**
   * Does something over a connection of the driver's.
   *
   * @return what the work returns
   * @throws CommandFailure saying what the store refused or what stood in the way
   */
  public <T> T use(Action action, Function<Connection, T> work) {
    return use(action, new OverrideOption(), work);
  }

  /** The same for writes, which may override schemas. */
  public <T> T use(Action action, OverrideOption override, Function<Connection, T> work) {
    Logger notes = StoreNotes.printing();
    try (Connection store = connect(override)) {
      return work.apply(store);
    } catch (HoldfastException failure) {
      throw new Explanation(this, action).of(failure);
    } finally {
      // The log manager forgets a logger that nothing refers to.
      Reference.reachabilityFence(notes);
    }
  }

  /** Nothing has been sent when it returns: what fails here is what was given. */
  private Connection connect(OverrideOption override) {
    if (endpoints.stream().anyMatch(Endpoint::isUnixSocket)) {
      throw CommandFailure.usage(
          "this command does not support Unix sockets: " + names(),
          "Specify a host:port on which the member also listens, or use etcdctl.");
    }
    Properties properties = new Properties();
    set(properties, DriverProperty.REQUEST_TIMEOUT, Durations.text(commandTimeout));
    set(properties, DriverProperty.CONNECT_TIMEOUT, Durations.text(dialTimeout));
    set(properties, DriverProperty.OVERRIDE_SCHEMA, Boolean.toString(override.isGiven()));
    set(properties, DriverProperty.EMERGENCY, Boolean.toString(override.isEmergency()));
    if (!override.message().isEmpty()) {
      set(properties, DriverProperty.MESSAGE, override.message());
    }
    login.ifPresent(
        who -> {
          set(properties, DriverProperty.USER, who.name());
          who.file()
              .ifPresentOrElse(
                  file -> set(properties, DriverProperty.PASSWORD_FILE, file.toString()),
                  () -> set(properties, DriverProperty.PASSWORD, who.password()));
        });
    if (secure) {
      set(properties, DriverProperty.TLS, "verify-full");
      authority.ifPresent(file -> set(properties, DriverProperty.ROOT_CERT, file.toString()));
      certificate.ifPresent(file -> set(properties, DriverProperty.CERT, file.toString()));
      key.ifPresent(file -> set(properties, DriverProperty.KEY, file.toString()));
    }
    try {
      return Drivers.connect("etcd://" + names(), properties);
    } catch (HoldfastException unusable) {
      throw CommandFailure.usage(unusable.getMessage(), "");
    }
  }

  /** Why a request over {@link Channels} failed, in words for whoever gave the command. */
  public CommandFailure explain(Action action, StatusRuntimeException failure) {
    return new Explanation(this, action).of(failure);
  }

  /** Why the store refused a request of the driver's, in words for whoever gave the command. */
  public CommandFailure explain(Action action, HoldfastException failure) {
    return new Explanation(this, action).of(failure);
  }

  private static void set(Properties properties, DriverProperty property, String value) {
    properties.setProperty(property.propertyName(), value);
  }

  /** The endpoints for a person. */
  String names() {
    return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
  }
}
