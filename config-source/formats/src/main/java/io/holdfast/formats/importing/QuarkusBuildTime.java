package io.holdfast.formats.importing;

import io.holdfast.formats.keys.PropertyName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Knows which properties Quarkus and its common extensions fix at build time, for a file whose
 * application has not published a schema yet. A schema has the exact list.
 */
final class QuarkusBuildTime {
  /** When Quarkus reads a property. */
  enum Phase {
    BUILD,
    RUN,
    UNKNOWN
  }

  /**
   * The properties that Quarkus 3.33 fixes at build time. Before the colon, a line lists name
   * segments that follow {@code quarkus.}. After the colon, it lists how the build-time names
   * continue. For example, {@code banner: path} covers {@code quarkus.banner.path} and all names
   * under it.
   *
   * <p>After the colon, {@code *} matches any segment, {@code ?} any segment or none, and {@code $}
   * the end of the name. A leading {@code !} marks names that are read at run time after all.
   */
  private static final String TABLE =
      """
      analytics application arc bootstrap class-loading compose config-tracking deploy devservices: ?
      default-locale locales ide index-dependency jni live-reload naming native netty package: ?
      container-image docker jib podman buildpack kubernetes knative openshift platform snapstart: ?
      hibernate-validator jackson jaxb resteasy resteasy-json ssl test virtual-threads: ?
      args init-and-exit profile proxy thread-pool vertx: !?
      config: sources
      banner: path
      cache: ?.type.$
      console: basic disable-input enabled
      datasource: ?.db-kind ?.db-version ?.devservices ?.health-exclude dev-ui health metrics
      datasource: ?.jdbc.$ ?.reactive.$ ?.jdbc.driver ?.jdbc.enable-metrics ?.jdbc.metrics
      datasource: ?.jdbc.telemetry.$ ?.jdbc.transactions
      fault-tolerance: *.before-retry.method-name *.fallback.fallback-method
      flyway: enabled ?.callbacks ?.locations
      hibernate-orm: ? !?.active !?.database.generation !?.database.default-catalog !?.scripts
      hibernate-orm: !?.database.default-schema !?.database.version-check !?.database.start-offline
      hibernate-orm: !?.schema-management !?.flush !?.unsupported-properties !request-scoped
      hibernate-orm: !?.log.sql !?.log.format-sql !?.log.highlight-sql !?.log.jdbc-warnings
      hibernate-orm: !?.log.queries-slower-than-ms
      http management: root-path non-application-root-path auth.basic.$ auth.proactive
      http management: enable-compression enable-decompression compression-level ssl.client-auth
      http: auth.form.enabled auth.propagate-security-identity compress-media-types compressors
      http: static-dir test-timeout virtual
      kafka: devservices health snappy
      keycloak: devservices
      liquibase: ?.change-log ?.search-path
      log: min-level category.*.min-level decorate-stacktraces metrics
      mailer: cache-attachments
      management: enabled auth.enabled
      messaging: auto-connector-attachment blocking health.enabled kafka metrics request-scoped strict
      micrometer: enabled binder-enabled-default registry-enabled-default binder.*.$ binder.*.enabled
      micrometer: export.json export.prometheus.enabled export.prometheus.path
      micrometer: export.prometheus.default-registry binder.virtual-threads
      mongodb: devservices force-default-clients health.enabled metrics tracing
      oidc: enabled default-token-cache-enabled devservices devui health
      otel: enabled exporter.otlp.enabled logs.enabled logs.exporter metrics propagators simple
      otel: instrument.grpc instrument.messaging instrument.rest instrument.resteasy security-events
      otel: instrument.resteasy-client traces.enabled traces.eusp traces.exporter traces.sampler.$
      quartz: clustered cluster-checkin-interval datasource defer-datasource-check driver-delegate
      quartz: instance-id-generators job-listeners plugins select-with-lock-sql serialize-job-data
      quartz: store-type table-prefix thread-pool-class trigger-listeners
      qute: ? !property-not-found-strategy !remove-standalone-lines !strict-rendering !timeout
      qute: !use-async-timeout
      redis: health ?.devservices ?.flush-before-load ?.load-only-if-empty ?.load-script
      rest resteasy-reactive: ? !multipart
      rest-client: ?.scope.$ ?.removes-trailing-slash *.enable-local-proxy *.local-proxy-provider
      rest-client: disable-smart-produces provider-autodiscovery !logging
      scheduler: cron-type metrics tracing use-composite-scheduler
      security: auth deny-unannotated-members jaxrs security-provider-config security-providers
      security: jdbc.enabled jdbc.realm-name users.embedded.enabled users.embedded.realm-name users.file
      servlet: context-path default-charset
      shutdown: delay-enabled
      smallrye-graphql: root-path ui.always-include ui.root-path
      smallrye-graphql: auto-name-strategy authorization-client-init-payload-name events extra-scalars
      smallrye-graphql: federation metrics nonblocking print-data-fetcher-exception schema-available
      smallrye-graphql: tracing websocket-subprotocols
      smallrye-health: ? !additional !check !ui.enable !ui.enabled
      smallrye-jwt: enabled rsa-sig-provider
      smallrye-openapi swagger-ui: ? !enable !enabled !?.servers
      tls: lets-encrypt
      transaction-manager: unsafe-multiple-last-resources
      """;

  private record Rule(List<String> segments, boolean exception) {}

  private static final Map<String, List<Rule>> RULES = parse();

  private QuarkusBuildTime() {}

  private static Map<String, List<Rule>> parse() {
    Map<String, List<Rule>> rules = new HashMap<>();
    for (String line : TABLE.lines().toList()) {
      String[] sides = line.split(": ", 2);
      for (String section : sides[0].split(" ", -1)) {
        for (String word : sides[1].split(" ", -1)) {
          rules
              .computeIfAbsent(section, first -> new ArrayList<>())
              .add(new Rule(List.of(word.replace("!", "").split("\\.", -1)), word.startsWith("!")));
        }
      }
    }
    return rules;
  }

  /**
   * Returns when Quarkus reads a property; {@link Phase#RUN} for a name that does not start with
   * {@code quarkus}.
   */
  static Phase phaseOf(String name) {
    List<String> segments = PropertyName.segments(name);
    if (segments.size() < 2 || !segments.get(0).equals("quarkus")) {
      return Phase.RUN;
    }
    List<Rule> rules = RULES.get(segments.get(1));
    if (rules == null) {
      return segments.contains("devservices") ? Phase.BUILD : Phase.UNKNOWN;
    }
    List<String> rest = segments.subList(2, segments.size());
    List<Rule> matching = rules.stream().filter(rule -> matches(rule.segments, rest)).toList();
    return matching.isEmpty() || matching.stream().anyMatch(Rule::exception)
        ? Phase.RUN
        : Phase.BUILD;
  }

  private static boolean matches(List<String> rule, List<String> name) {
    if (rule.isEmpty()) {
      return true;
    }
    String first = rule.get(0);
    List<String> rest = rule.subList(1, rule.size());
    if (first.equals("?") && matches(rest, name)) {
      return true;
    }
    if (name.isEmpty()) {
      return first.equals("$");
    }
    return (first.equals("*") || first.equals("?") || first.equals(name.get(0)))
        && matches(rest, name.subList(1, name.size()));
  }
}
