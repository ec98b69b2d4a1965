package io.holdfast.driver.internal.settings;

import io.holdfast.api.internal.SecretFile;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.internal.credential.CertificateFile;
import io.holdfast.driver.internal.credential.KeyStoreFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a connection was asked to be: the endpoints and the value of every property, checked.
 *
 * <p>{@link #toString} shows no secret.
 */
public final class Settings {
  private static final Duration KEEP_ALIVE_MIN = Duration.ofSeconds(10);

  private final List<HostAndPort> endpoints;
  private final Optional<String> domain;
  private final Map<DriverProperty, String> values;
  private final Map<DriverProperty, String> literals;

  // Looked up for every request, so they are not read from text each time.
  private final Map<DriverProperty, Duration> durations = new EnumMap<>(DriverProperty.class);
  private final Map<DriverProperty, Integer> numbers = new EnumMap<>(DriverProperty.class);

  /**
   * @param endpoints those that the URL names, if it has no domain for the name service
   * @param literals second readings of the secrets; see {@code LiteralSecrets}
   */
  Settings(
      List<HostAndPort> endpoints,
      Optional<String> domain,
      Map<DriverProperty, String> given,
      Map<DriverProperty, String> literals) {
    this.literals = literals;
    this.endpoints = List.copyOf(endpoints);
    this.domain = domain;
    this.values = new EnumMap<>(DriverProperty.class);
    for (DriverProperty property : DriverProperty.values()) {
      String text = given.getOrDefault(property, property.defaultValue()).strip();
      String value = PropertyValues.spelled(property, text);
      values.put(property, value);
      if (property == DriverProperty.REBALANCE_TIME && value.isEmpty()) {
        continue;
      }
      PropertyValues.check(property, value);
      if (property.kind() == DriverProperty.Kind.DURATION) {
        durations.put(property, PropertyValues.duration(property, value));
      } else if (property.kind() == DriverProperty.Kind.NUMBER) {
        numbers.put(property, Integer.valueOf(value));
      }
    }
    checkTogether();
  }

  private void checkTogether() {
    if (keepAliveTime().compareTo(KEEP_ALIVE_MIN) < 0) {
      throw PropertyValues.unusable(
          DriverProperty.KEEP_ALIVE_TIME,
          "must be at least 10s; servers disconnect clients that ping more often");
    }
    if (backoffMax().compareTo(backoffMin()) < 0) {
      throw PropertyValues.unusable(DriverProperty.BACKOFF_MAX, "must not be less than backoffMin");
    }
    checkOne(DriverProperty.USER, DriverProperty.TOKEN_FILE);
    checkReadable(DriverProperty.TOKEN_FILE);
    boolean signsIn =
        !passwords().isEmpty()
            || file(DriverProperty.PASSWORD_FILE).isPresent()
            || credentialsProvider().isPresent();
    if (user().isPresent() != signsIn) {
      throw PropertyValues.unusable(
          user().isPresent() ? DriverProperty.PASSWORD : DriverProperty.USER,
          "is missing: user and password must be set together, the password as a property");
    }
    checkOne(DriverProperty.PASSWORD, DriverProperty.PASSWORD_FILE);
    checkOne(DriverProperty.PASSWORD, DriverProperty.CREDENTIALS_PROVIDER);
    checkOne(DriverProperty.PASSWORD_FILE, DriverProperty.CREDENTIALS_PROVIDER);
    checkReadable(DriverProperty.PASSWORD_FILE);
    checkKeyIsGiven();
    for (DriverProperty property :
        List.of(
            DriverProperty.ROOT_CERT,
            DriverProperty.CERT,
            DriverProperty.KEY,
            DriverProperty.KEY_PASSWORD_FILE)) {
      checkFile(property);
    }
    checkOne(DriverProperty.KEY_PASSWORD, DriverProperty.KEY_PASSWORD_FILE);
  }

  /** A store alone has both, the certificate and its key. */
  private void checkKeyIsGiven() {
    Optional<Path> cert = file(DriverProperty.CERT);
    Optional<Path> key = file(DriverProperty.KEY);
    if (cert.isPresent() != key.isPresent() && !isKeyStore(cert.or(() -> key).orElseThrow())) {
      throw PropertyValues.unusable(
          cert.isPresent() ? DriverProperty.KEY : DriverProperty.CERT,
          "is missing: cert and key must be set together");
    }
  }

  private static boolean isKeyStore(Path file) {
    try {
      return CertificateFile.read(file) instanceof KeyStoreFile;
    } catch (IOException unreadable) {
      return false;
    }
  }

  private void checkOne(DriverProperty first, DriverProperty second) {
    if (text(first).isPresent() && text(second).isPresent()) {
      throw PropertyValues.unusable(
          second, "cannot be combined with " + first.propertyName() + "; set only one of them");
    }
  }

  private void checkFile(DriverProperty property) {
    if (file(property).isPresent() && !isTls()) {
      throw new InvalidUrlException(
          "the property `"
              + property.propertyName()
              + "` is set, but TLS is disabled; set tls=verify-full",
          DriverProperty.TLS);
    }
    checkReadable(property);
  }

  private void checkReadable(DriverProperty property) {
    Optional<Path> unreadable = file(property).filter(file -> !Files.isReadable(file));
    if (unreadable.isPresent()) {
      throw PropertyValues.unusable(
          property, "refers to a file that cannot be read: " + unreadable.get());
    }
  }

  /** Those that the URL names; none if it names a domain. */
  public List<HostAndPort> endpoints() {
    return endpoints;
  }

  /** The name under which the name service has the endpoints, if the URL names a domain. */
  public Optional<String> service() {
    return domain.map(name -> (isTls() ? "_etcd-client-ssl._tcp." : "_etcd-client._tcp.") + name);
  }

  /** The domain that certificates are to prove, where the name service is asked. */
  public Optional<String> provenDomain() {
    return isHostNameVerified() ? domain : Optional.empty();
  }

  /** What the URL names, to say where a request went in vain. */
  public List<String> names() {
    return service()
        .map(SrvLookup::withoutRoot)
        .map(List::of)
        .orElseGet(() -> endpoints.stream().map(HostAndPort::toString).toList());
  }

  public Optional<String> user() {
    return text(DriverProperty.USER);
  }

  /** Whether requests carry a token: a user's, or that of {@code tokenFile}. */
  public boolean authenticates() {
    return user().isPresent() || text(DriverProperty.TOKEN_FILE).isPresent();
  }

  /** The readings of the property {@code password}: none, one or two. */
  public List<String> passwords() {
    boolean needed =
        user().isPresent()
            && text(DriverProperty.PASSWORD_FILE).isEmpty()
            && credentialsProvider().isEmpty();
    return needed
        ? readings(DriverProperty.PASSWORD)
        : text(DriverProperty.PASSWORD).stream().toList();
  }

  private List<String> readings(DriverProperty secret) {
    return Stream.of(values.get(secret), literals.getOrDefault(secret, "").strip())
        .filter(reading -> !reading.isEmpty())
        .distinct()
        .toList();
  }

  /** The name of a class. */
  public Optional<String> credentialsProvider() {
    return text(DriverProperty.CREDENTIALS_PROVIDER);
  }

  /** Ends with a slash, or is empty. */
  public String namespace() {
    String namespace = values.get(DriverProperty.NAMESPACE);
    return namespace.isEmpty() || namespace.endsWith("/") ? namespace : namespace + "/";
  }

  public Consistency consistency() {
    return "serializable".equals(values.get(DriverProperty.CONSISTENCY))
        ? Consistency.SERIALIZABLE
        : Consistency.LINEARIZABLE;
  }

  public TargetServerType targetServerType() {
    return TargetServerType.named(values.get(DriverProperty.TARGET_SERVER_TYPE));
  }

  public boolean followMembers() {
    return Boolean.parseBoolean(values.get(DriverProperty.FOLLOW_MEMBERS));
  }

  public boolean overridesSchema() {
    return Boolean.parseBoolean(values.get(DriverProperty.OVERRIDE_SCHEMA));
  }

  public boolean isEmergency() {
    return Boolean.parseBoolean(values.get(DriverProperty.EMERGENCY));
  }

  public String message() {
    return values.get(DriverProperty.MESSAGE);
  }

  public boolean batchesRenewals() {
    return Boolean.parseBoolean(values.get(DriverProperty.BATCH_RENEWALS));
  }

  public boolean isSticky() {
    return loadBalanceHosts() && Boolean.parseBoolean(values.get(DriverProperty.STICKY_HOST));
  }

  public boolean loadBalanceHosts() {
    return Boolean.parseBoolean(values.get(DriverProperty.LOAD_BALANCE_HOSTS));
  }

  public Duration requestTimeout() {
    return duration(DriverProperty.REQUEST_TIMEOUT);
  }

  public Duration connectTimeout() {
    return duration(DriverProperty.CONNECT_TIMEOUT);
  }

  public Duration attemptTimeout() {
    return duration(DriverProperty.ATTEMPT_TIMEOUT);
  }

  public Duration backoffMin() {
    return duration(DriverProperty.BACKOFF_MIN);
  }

  public Duration backoffMax() {
    return duration(DriverProperty.BACKOFF_MAX);
  }

  public Duration watchReturn() {
    return duration(DriverProperty.WATCH_RETURN);
  }

  /** Empty if the connection never returns to a member. */
  public Optional<Duration> rebalanceTime() {
    return Optional.ofNullable(durations.get(DriverProperty.REBALANCE_TIME))
        .filter(period -> isSticky());
  }

  public Duration keepAliveTime() {
    return duration(DriverProperty.KEEP_ALIVE_TIME);
  }

  public Duration keepAliveTimeout() {
    return duration(DriverProperty.KEEP_ALIVE_TIMEOUT);
  }

  public boolean requireLeader() {
    return Boolean.parseBoolean(values.get(DriverProperty.REQUIRE_LEADER));
  }

  public int pageSize() {
    return number(DriverProperty.PAGE_SIZE);
  }

  public int messageBytesMax() {
    return number(DriverProperty.MESSAGE_BYTES_MAX);
  }

  public int inFlightMax() {
    return number(DriverProperty.IN_FLIGHT_MAX);
  }

  public int callbackThreads() {
    return number(DriverProperty.CALLBACK_THREADS);
  }

  public int transactionAttempts() {
    return number(DriverProperty.TRANSACTION_ATTEMPTS);
  }

  public Optional<String> applicationName() {
    return text(DriverProperty.APPLICATION_NAME);
  }

  public boolean isTls() {
    return !"disable".equals(values.get(DriverProperty.TLS));
  }

  public boolean isHostNameVerified() {
    return "verify-full".equals(values.get(DriverProperty.TLS));
  }

  /** The readings of the present password of keys and their stores; empty text for none. */
  public List<String> keyPasswords() throws IOException {
    Optional<Path> file = file(DriverProperty.KEY_PASSWORD_FILE);
    if (file.isPresent()) {
      return List.of(SecretFile.password(file.get()));
    }
    List<String> readings = readings(DriverProperty.KEY_PASSWORD);
    return readings.isEmpty() ? List.of("") : readings;
  }

  public Optional<Path> file(DriverProperty property) {
    try {
      return text(property).map(Path::of);
    } catch (InvalidPathException impossible) {
      throw PropertyValues.unusable(property, "is not a valid path: " + impossible.getReason());
    }
  }

  private Optional<String> text(DriverProperty property) {
    return Optional.of(values.get(property)).filter(value -> !value.isEmpty());
  }

  private Duration duration(DriverProperty property) {
    return durations.get(property);
  }

  private int number(DriverProperty property) {
    return numbers.get(property);
  }

  @Override
  public String toString() {
    return domain.map(ConnectionUrl.SRV_SCHEME::concat).orElse(ConnectionUrl.SCHEME)
        + String.join(",", endpoints.stream().map(HostAndPort::toString).toList())
        + (namespace().isEmpty() ? "" : "/" + namespace());
  }
}
