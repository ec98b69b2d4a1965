package io.holdfast.driver;

import java.util.List;
import java.util.Optional;

/**
 * Every property of a connection: the one list that feeds parsing, the documentation ({@code
 * docs/reference/settings.md}) and {@link Driver#properties()}.
 *
 * <p>A property may stand in the URL's query or in the {@code Properties} given along with it; the
 * URL wins.
 */
public enum DriverProperty {
  /** {@code user}. */
  USER(
      "user",
      Kind.TEXT,
      "",
      "User name for authentication; can also be given as `etcd://user@host`. Requires"
          + " `password`, `passwordFile` or `credentialsProvider`."),
  /** {@code password}. */
  PASSWORD(
      "password",
      Kind.SECRET,
      "",
      "Password of the user. Not allowed in the URL, which may be logged."),
  /** {@code passwordFile}. */
  PASSWORD_FILE(
      "passwordFile",
      Kind.PATH,
      "",
      "File with the password on its first line. It is reread for each new token, so password"
          + " rotation needs no restart."),
  /** {@code credentialsProvider}. */
  CREDENTIALS_PROVIDER(
      "credentialsProvider",
      Kind.TEXT,
      "",
      "Class name of an `io.holdfast.driver.CredentialsProvider` that supplies the"
          + " password. It is loaded with `ServiceLoader`."),
  /** {@code namespace}. */
  NAMESPACE(
      "namespace",
      Kind.TEXT,
      "",
      "Key prefix that is added to every key sent and removed from every key received;"
          + " can also be given as the URL path. A trailing `/` is added if missing."),
  /** {@code consistency}. */
  CONSISTENCY(
      "consistency",
      Kind.CHOICE,
      "linearizable",
      "Read consistency. `linearizable` reads see every acknowledged write;"
          + " `serializable` reads are faster but may be stale.",
      "linearizable",
      "serializable"),
  /** {@code targetServerType}. */
  TARGET_SERVER_TYPE(
      "targetServerType",
      Kind.CHOICE,
      "any",
      "Which members receive requests. `any`: all members. `leader`: the leader, which"
          + " saves a network hop, or any member while no leader is known. `preferFollower`:"
          + " followers, falling back to the leader. `follower`: followers only; requests"
          + " fail if none is reachable. Watches always fall back to the leader, and do not"
          + " move when leadership changes.",
      "any",
      "leader",
      "follower",
      "preferFollower"),
  /** {@code loadBalanceHosts}. */
  LOAD_BALANCE_HOSTS(
      "loadBalanceHosts",
      Kind.BOOLEAN,
      "true",
      "Whether requests are balanced round-robin across members. If `false`, the first"
          + " available endpoint in the URL is used."),
  /** {@code followMembers}. */
  FOLLOW_MEMBERS(
      "followMembers",
      Kind.BOOLEAN,
      "false",
      "Whether the driver discovers members as they join and leave the cluster. It uses"
          + " their advertised client URLs that match the `tls` mode, and falls back to the"
          + " endpoints in the URL when none is reachable."),
  /** {@code requestTimeout}. */
  REQUEST_TIMEOUT(
      "requestTimeout",
      Kind.DURATION,
      "5s",
      "Total timeout of a request, including all retries on all endpoints."),
  /** {@code connectTimeout}. */
  CONNECT_TIMEOUT(
      "connectTimeout",
      Kind.DURATION,
      "2s",
      "Timeout for connecting to one endpoint, after which the next is tried."),
  /** {@code attemptTimeout}. */
  ATTEMPT_TIMEOUT(
      "attemptTimeout",
      Kind.DURATION,
      "2s",
      "Timeout of a read on one endpoint, after which the next is tried. Does not apply"
          + " to writes, or if there is only one endpoint."),
  /** {@code backoffMin}. */
  BACKOFF_MIN(
      "backoffMin",
      Kind.DURATION,
      "50ms",
      "Initial backoff before a failed endpoint is retried. It doubles with each"
          + " further failure."),
  /** {@code backoffMax}. */
  BACKOFF_MAX("backoffMax", Kind.DURATION, "1s", "Maximum backoff between retries."),
  /** {@code watchReturn}. */
  WATCH_RETURN(
      "watchReturn",
      Kind.DURATION,
      "50ms",
      "Maximum random delay (jitter) before a disconnected watch reconnects. With"
          + " thousands of clients, set it to a few seconds so that they do not all reconnect"
          + " at once."),
  /** {@code keepAliveTime}. */
  KEEP_ALIVE_TIME(
      "keepAliveTime",
      Kind.DURATION,
      "30s",
      "Inactivity period after which a connection with open requests or watches sends a"
          + " keepalive ping. The minimum is 10s, because servers disconnect clients that"
          + " ping more often. An idle connection is closed after this period, before a"
          + " firewall can drop it, and reopened by the next request."),
  /** {@code keepAliveTimeout}. */
  KEEP_ALIVE_TIMEOUT(
      "keepAliveTimeout",
      Kind.DURATION,
      "10s",
      "Time to wait for a keepalive response before the connection is considered broken."),
  /** {@code requireLeader}. */
  REQUIRE_LEADER(
      "requireLeader",
      Kind.BOOLEAN,
      "true",
      "Whether watches fail over when their member loses its leader. If `false`, they"
          + " stay on that member and receive no events meanwhile."),
  /** {@code pageSize}. */
  PAGE_SIZE(
      "pageSize", Kind.NUMBER, "1000", "Maximum number of keys per page of a streamed range."),
  /** {@code messageBytesMax}. */
  MESSAGE_BYTES_MAX("messageBytesMax", Kind.NUMBER, "67108864", "Maximum response size, in bytes."),
  /** {@code inFlightMax}. */
  IN_FLIGHT_MAX(
      "inFlightMax",
      Kind.NUMBER,
      "10000",
      "Maximum number of concurrent requests. Further requests are rejected."),
  /** {@code callbackThreads}. */
  CALLBACK_THREADS(
      "callbackThreads",
      Kind.NUMBER,
      "4",
      "Number of threads that run application callbacks. Idle threads exit."),
  /** {@code transactionAttempts}. */
  TRANSACTION_ATTEMPTS(
      "transactionAttempts",
      Kind.NUMBER,
      "16",
      "Maximum number of attempts that `inTransaction` makes on conflicts."),
  /** {@code applicationName}. */
  APPLICATION_NAME(
      "applicationName",
      Kind.TEXT,
      "",
      "Client name that is sent to the server in the `user-agent` header."),
  /** {@code tls}. */
  TLS(
      "tls",
      Kind.CHOICE,
      "disable",
      "TLS mode. `disable`: plaintext. `verify-ca`: TLS, and the server certificate"
          + " must be signed by a CA in `rootcert`. `verify-full`: also verifies the host"
          + " name.",
      "disable",
      "verify-ca",
      "verify-full"),
  /** {@code rootcert}. */
  ROOT_CERT(
      "rootcert",
      Kind.PATH,
      "",
      "File with the trusted CA certificates: PEM, PKCS#12 or JKS. Defaults to the"
          + " JVM's trust store."),
  /** {@code cert}. */
  CERT(
      "cert",
      Kind.PATH,
      "",
      "Client certificate chain for mutual TLS (mTLS): a PEM file, or a PKCS#12 or JKS"
          + " key store that also contains the private key."),
  /** {@code key}. */
  KEY(
      "key",
      Kind.PATH,
      "",
      "File with the client's private key. Required with `cert`, unless that is a key"
          + " store. Certificate and key files are reread for each new connection, so"
          + " rotation needs no restart."),
  /** {@code keyPassword}. */
  KEY_PASSWORD(
      "keyPassword",
      Kind.SECRET,
      "",
      "Password of an encrypted private key, and of any key store in `rootcert`, `cert`"
          + " or `key`. Not allowed in the URL."),
  /** {@code keyPasswordFile}. */
  KEY_PASSWORD_FILE(
      "keyPasswordFile",
      Kind.PATH,
      "",
      "File that contains that password, as an alternative to `keyPassword`. It is"
          + " reread with the certificates."),
  /** {@code overrideSchema}. */
  OVERRIDE_SCHEMA(
      "overrideSchema",
      Kind.BOOLEAN,
      "false",
      "Whether writes are applied even if they violate a schema. This requires the privilege"
          + " `override-schema`, and is audited."),
  /** {@code emergency}. */
  EMERGENCY(
      "emergency",
      Kind.BOOLEAN,
      "false",
      "Whether writes are applied without the approval that their prefix requires. This requires"
          + " the privilege `emergency-write`, and is audited."),
  /** {@code batchRenewals}. */
  BATCH_RENEWALS(
      "batchRenewals",
      Kind.BOOLEAN,
      "false",
      "Whether leases with a TTL of 10 s or more are renewed on one stream, where a member may"
          + " delay a renewal by up to 1 s to process it with those of other clients. With many"
          + " leases, this saves most of the members' CPU time. etcd does not delay them."),
  /** {@code stickyHost}. */
  STICKY_HOST(
      "stickyHost",
      Kind.BOOLEAN,
      "false",
      "Whether `loadBalanceHosts` picks one member at random, and keeps it for new requests until it"
          + " fails or one times out. A member that is still connecting is kept after a timeout, unless the"
          + " connection holds a lease or a lock. Clients move back to a member that has recovered only with `rebalanceTime`. With thousands of clients, each then needs only one connection."),
  /** {@code message}. */
  MESSAGE(
      "message",
      Kind.TEXT,
      "",
      "Why this connection's writes are made, in up to 1,000 characters. It is recorded in the"
          + " history of the applications that they change."),
  /** {@code tokenFile}. */
  TOKEN_FILE(
      "tokenFile",
      Kind.PATH,
      "",
      "File with an OIDC token, such as a pod's projected token, instead of `user`. It is reread"
          + " every 10 s while requests are made, and when the token is rejected."),
  /** {@code rebalanceTime}. */
  REBALANCE_TIME(
      "rebalanceTime",
      Kind.DURATION,
      "",
      "With `stickyHost`, the longest interval at which a client tries to return to the member that"
          + " it picked first. This spreads clients evenly again after a restart of members.");

  /** What a property's value looks like. */
  public enum Kind {
    /** Any text. */
    TEXT,
    /** Text that is never shown. */
    SECRET,
    /** A number with a unit: {@code 500ms}, {@code 5s}, {@code 2m}. */
    DURATION,
    /** A whole number above 0. */
    NUMBER,
    /** {@code true} or {@code false}. */
    BOOLEAN,
    /** One of the choices. */
    CHOICE,
    /** The name of a file. */
    PATH
  }

  private final String propertyName;
  private final Kind kind;
  private final String defaultValue;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // Made by List.of, which cannot change.
  private final List<String> choices;

  DriverProperty(
      String propertyName, Kind kind, String defaultValue, String description, String... choices) {
    this.propertyName = propertyName;
    this.kind = kind;
    this.defaultValue = defaultValue;
    this.description = description;
    this.choices = List.of(choices);
  }

  /** The name in URLs and {@code Properties}. */
  public String propertyName() {
    return propertyName;
  }

  /** What its value looks like. */
  public Kind kind() {
    return kind;
  }

  /** The value when none is given; may be empty. */
  public String defaultValue() {
    return defaultValue;
  }

  /** What it does, in Markdown. */
  public String description() {
    return description;
  }

  /** The allowed values of a {@link Kind#CHOICE}; otherwise empty. */
  public List<String> choices() {
    return choices;
  }

  /** The property of exactly this name. */
  public static Optional<DriverProperty> named(String name) {
    for (DriverProperty property : values()) {
      if (property.propertyName.equals(name)) {
        return Optional.of(property);
      }
    }
    return Optional.empty();
  }
}
