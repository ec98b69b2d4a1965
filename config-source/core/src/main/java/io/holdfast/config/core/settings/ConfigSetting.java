package io.holdfast.config.core.settings;

import io.holdfast.driver.DriverProperty;
import io.holdfast.formats.layers.ApplicationKeys;

/**
 * Every setting of the source: the one list that feeds reading and the documentation ({@code
 * docs/reference/settings.md}). Settings come from the application's other sources, never from the
 * store.
 */
public enum ConfigSetting {
  /** Where the store is. */
  URL(
      "holdfast.config.url",
      "",
      "Connection URL of the store, for example `etcd://h1:2379,h2:2379`; see"
          + " [connection properties](#driver-properties). Startup fails without it, except in"
          + " tests and Quarkus' dev mode."),
  /** Whether there is a source at all. */
  ENABLED("holdfast.config.enabled", "true", "Set to `false` to disable the ConfigSource."),
  /** Keeps tests away from a real store. */
  IN_TESTS(
      "holdfast.config.in-tests",
      "",
      "By default, a [test](../applications/setup.md#tests) uses only a store that it"
          + " names itself. With `enabled`, it uses the application's. With `disabled`, it uses none"
          + " except that of `@HoldfastTest` or Dev Services."),
  /** Keeps unfinished code from restricting others. */
  IN_DEV_MODE(
      "holdfast.config.in-dev-mode",
      "read-only",
      "With `read-only`, an application in [dev mode](../applications/setup.md#dev-mode) writes nothing to the"
          + " store. With `enabled`, it behaves like a deployment."),
  /** The application's name. */
  APPLICATION(
      "holdfast.config.application",
      "",
      "Application name, the key segment after the prefix. Defaults to"
          + " `quarkus.application.name`. If neither is set, only the keys shared by all"
          + " applications are read."),
  /** The named shared layers. */
  SHARED_LAYERS(
      ApplicationKeys.USES_SETTING,
      "",
      "Comma-separated list of [shared layers](../changes/shared-layers.md), for a store"
          + " that has no list, such as etcd. Later ones take precedence."),
  /** The profiles. */
  PROFILE(
      "holdfast.config.profile",
      "",
      "Comma-separated list of profiles; later ones take precedence. Defaults to the"
          + " runtime's active profiles."),
  /** Separates the locks of environments. */
  COORDINATION_PROFILE(
      "holdfast.config.coordination-profile",
      "",
      "The profile whose instances share [locks, elections and services](../applications/coordination.md#profiles)."
          + " Defaults to the active profile."),
  /** The first part of every key. */
  PREFIX(
      "holdfast.config.prefix",
      "config/",
      "Key prefix. A trailing `/` is added if missing. If empty, keys start with the"
          + " application name, as in `shop/greeting`."),
  /** Whether documents are taken apart. */
  DOCUMENTS(
      "holdfast.config.documents",
      "true",
      "Whether [documents](resolution.md#documents) are expanded into properties. If `false`, every"
          + " key is a single property."),
  /** What to do without a store. */
  ON_ABSENT(
      "holdfast.config.on-absent",
      "fail",
      "Behavior when the store is unreachable at startup. `fail`: startup fails with a"
          + " message that lists the endpoints. `start-empty`: the application starts without"
          + " the store's values and loads them once it connects."),
  /** What to do with a store that has lost the keys. */
  ON_REPLACED(
      "holdfast.config.on-replaced",
      "retain",
      "Behavior when a [replaced store](../applications/outages.md) has no keys in a layer."
          + " `retain`: the layer keeps its last known values until it is refilled. `follow`: its"
          + " values are dropped."),
  /** What to do after a start has failed. */
  ON_FAILED_START(
      "holdfast.config.on-failed-start",
      "current",
      "Behavior after an instance has failed to start. `current`: the next one tries the current"
          + " values again. `last-good`: it starts with the values of the"
          + " [last good start](../applications/outages.md#last-good-start), and then applies the current"
          + " ones."),
  /** When a start is good. */
  STARTED_AFTER(
      "holdfast.config.started-after",
      "",
      "With `last-good`, how long an application must keep running until it"
          + " [counts as started](../applications/outages.md#last-good-start). The"
          + " default depends on the runtime."),
  /** Overrides the detection of jobs. */
  SERVICE(
      "holdfast.config.service",
      "false",
      "With `last-good`, `true` declares that the program is not a"
          + " [job](../applications/outages.md#last-good-start), although it may end by itself."),
  /** Pins the store. */
  STORE_NAME(
      "holdfast.config.store-name",
      "",
      "If set, the application [ignores a store](../applications/outages.md#pin-the-store) unless"
          + " the key `holdfast-store-name` in the shared layer has this value."),
  /** How long to wait at the start. */
  STARTUP_TIMEOUT(
      "holdfast.config.startup-timeout",
      "10s",
      "Maximum time to wait for the store at startup, with a unit: `500ms`, `10s`, `1m`"
          + " or `1h`."),
  /** How long to wait at the start for a store that is busy. */
  BUSY_TIMEOUT(
      "holdfast.config.busy-timeout",
      "2m",
      "An application without a local cache waits up to this long at startup, provided that"
          + " the store is [only busy](../operate/capacity.md)."),
  /** Chooses the file of the next setting. */
  LOCAL_CACHE(
      "holdfast.config.local-cache",
      "false",
      "Whether a [local cache](../applications/outages.md#local-cache) is kept in the user's cache directory. The"
          + " application starts from it when the store is unreachable."),
  /** Where the last good values are kept. */
  SAVED_VALUES(
      "holdfast.config.saved-values",
      "",
      "File of the local cache, for example"
          + " `/var/lib/shop/config.saved`. The application starts from it when the store is"
          + " unreachable. Only the file's owner can read it. This overrides `local-cache`."),
  /** Hides them. */
  SAVED_VALUES_KEY(
      "holdfast.config.saved-values-key",
      "",
      "Passphrase that encrypts the local cache, instead of the instance's password or private key."
          + " Set it through an environment variable."),
  /** The rank among the sources. */
  ORDINAL(
      "holdfast.config.ordinal",
      "275",
      "Ordinal of the ConfigSource. The default overrides the application's files (100"
          + " to 265) and is overridden by `.env` (295), environment variables (300) and"
          + " system properties (400)."),
  /** How many keys are held. */
  KEYS_MAX(
      "holdfast.config.keys-max",
      "100000",
      "Maximum number of keys for the application. Above this limit the ConfigSource"
          + " keeps its previous values and logs the problem."),
  /** Whether beans follow. */
  FOLLOW(
      "holdfast.config.follow",
      "true",
      "Whether injected values are live, that is, updated without a restart. If `false`, a bean keeps the"
          + " values it was created with. Programmatic lookups are always live."),
  /** The config interceptors that do not keep the schema from checking values. */
  PASSIVE_INTERCEPTORS(
      "holdfast.config.passive-interceptors",
      "",
      "Comma-separated class names of the config interceptors or Helidon filters that neither supply, change"
          + " nor rename values. Any other one keeps the schema from checking values. MicroProfile only."),
  /** The properties that need no restart, whatever the analysis finds. */
  LIVE_PROPERTIES(
      "holdfast.config.live-properties",
      "",
      "Comma-separated names or patterns, such as `pool.*`, of the properties that the application"
          + " [applies live](../applications/microprofile.md#override-the-analysis)."),
  /** The properties that need a restart, whatever the analysis finds. */
  RESTART_PROPERTIES(
      "holdfast.config.restart-properties",
      "",
      "Comma-separated names or patterns of the properties that require a restart."),
  /** The stored values that Spring may evaluate. */
  ALLOW_EXPRESSIONS(
      "holdfast.config.allow-expressions",
      "",
      "Spring Boot only. Comma-separated names of the properties whose stored values may"
          + " [contain SpEL](../applications/spring.md#spel-in-stored-values), or `true` for all. Whoever can write one of them can"
          + " run code in the application."),
  /** Whether the store is told what runs here. */
  REPORT(
      "holdfast.config.report",
      "true",
      "Whether this instance [reports](../applications/microprofile.md#evidence) the revision"
          + " that it has applied. In tests and on etcd, the default is `false`."),
  /** Its name there. */
  INSTANCE(
      "holdfast.config.instance",
      "",
      "Instance name in the report, and as the holder of locks. Defaults to the process ID and host name, as in"
          + " `4711@shop-0`."),
  /** What the stages of a rollout select by. */
  LABELS(
      "holdfast.config.labels",
      "",
      "Labels in the report, by which a [rollout](../changes/roll-out.md) can select instances, for"
          + " example `zone=a,tier=web`. Names and values must not contain `,`, `+`, `=`, `@`"
          + " or whitespace."),
  /** Whether stages may choose this instance. */
  ROLLOUTS(
      "holdfast.config.rollouts",
      "true",
      "Whether an instance that reports takes part in [staged rollouts](../changes/roll-out.md). If"
          + " `false`, it receives a change when the rollout completes."),
  /** Whether a rollout may end the process. */
  RESTART(
      "holdfast.config.restart",
      "never",
      "With `exit`, the instance exits with code 75 when a rollout [asks it to restart](../changes/roll-out.md#restarts)."
          + " Set it only where a supervisor starts the process again."),
  /** How long load balancers get to notice that. */
  RESTART_DRAIN(
      "holdfast.config.restart-drain",
      "35s",
      "How long the instance keeps serving between reporting not ready and that exit."),
  /** Whether the store is told what the application reads. */
  PUBLISH_SCHEMA(
      "holdfast.config.publish-schema",
      "true",
      "Whether the application [publishes its schema](../applications/schemas.md), so that the store"
          + " refuses values that it cannot use. In tests and on etcd, the default is `false`."),
  /** The version in that schema. */
  VERSION(
      "holdfast.config.version",
      "",
      "Application version, for the schema and the last good start. Defaults to"
          + " `quarkus.application.version`."),
  /** Selects the values that only some versions read. */
  VARIANT(
      "holdfast.config.variant",
      "",
      "With `v2`, a stored `%v2.name` overrides `name`. Use it when a new version"
          + " [changes a type](../applications/schemas.md#change-a-type)."),
  /** Where the schema is written. */
  SCHEMA_FILE(
      "holdfast.config.schema-file",
      "",
      "File that the [schema is written to](../applications/schemas.md)"
          + " at startup. This needs no store."),
  /** The profiles of that file. */
  SCHEMA_FILE_PROFILE(
      "holdfast.config.schema-file-profile",
      "",
      "Comma-separated list of the profiles that the schema file is for. Defaults to the"
          + " active profiles."),
  /** Further sources. */
  MORE(
      "holdfast.config.more",
      "",
      "Comma-separated names of additional sources, for other prefixes or other stores;"
          + " earlier ones take precedence. Configure a source named `team` with"
          + " `holdfast.config.more.team.prefix` and so on. Unset settings are inherited from"
          + " the main source."),
  /** Whatever the driver can be told. */
  DRIVER_PREFIX(
      "holdfast.config.driver.*",
      "",
      "Any [connection property](#driver-properties), for example"
          + " `holdfast.config.driver.password`, which is not allowed in the URL.");

  private final String key;
  private final String defaultValue;
  private final String description;

  ConfigSetting(String key, String defaultValue, String description) {
    this.key = key;
    this.defaultValue = defaultValue;
    this.description = description;
  }

  /** The setting that hands a property to the driver. */
  public static String driverKey(DriverProperty property) {
    return DRIVER_PREFIX.key.replace("*", "") + property.propertyName();
  }

  public String key() {
    return key;
  }

  public String defaultValue() {
    return defaultValue;
  }

  public String description() {
    return description;
  }
}
