package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.harness.Await;
import io.holdfast.harness.StateScenario;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.WithDefault;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the server says about each property agrees with what a CDI application gets. */
@Tag("process")
@Tag("library-features")
class PropertyStatesTest extends ContainerWithStore implements StateScenario.Application {
  private int starts;

  @ApplicationScoped
  static class Sizes {
    @Inject
    @ConfigProperty(name = StateScenario.FIELD, defaultValue = "0")
    int field;

    @Inject Config config;
    private final int fixed;

    Sizes() {
      this(0);
    }

    @Inject
    Sizes(@ConfigProperty(name = StateScenario.FIXED, defaultValue = "0") int fixed) {
      this.fixed = fixed;
    }

    Map<String, String> values() {
      return Map.of(
          StateScenario.FIELD,
          Integer.toString(field),
          StateScenario.FIXED,
          Integer.toString(fixed),
          StateScenario.LOOKUP,
          config.getOptionalValue(StateScenario.LOOKUP, String.class).orElse("0"));
    }
  }

  @ConfigMapping(prefix = "search")
  interface Search {
    @WithDefault("1")
    int shards();

    @WithDefault("1")
    int results();
  }

  @ApplicationScoped
  static class Index {
    @Inject
    @ConfigProperty(name = "index.directory")
    String directory;

    @Inject
    @ConfigProperty(name = "index.page", defaultValue = "1")
    int page;

    @Inject
    @ConfigProperty(name = "index.listed", defaultValue = "1")
    int listed;

    @Inject Search search;
    @Inject Config config;
    List<Object> opened;

    void open(@Observes Startup startup) {
      opened =
          List.of(
              directory,
              listed,
              search.shards(),
              config.getOptionalValue("index.threads", Integer.class),
              config.getOptionalValue("index.variable", Integer.class),
              config.getOptionalValue("index.password", String.class));
    }
  }

  @Test
  void aPlanNamesWhatStartupCodeHasReadBeforeAnyChange() throws InterruptedException {
    report();
    set("holdfast.config.live-properties", "index.listed");
    set("holdfast.config.restart-properties", "index.driver");
    connection.put("config/demo/index.password", "ab${hush:}");
    register(
        Map.of("index.directory", "${index.base}/a", "index.base", "0", "index.driver", "0"),
        Map.of("index.variable", "1"));
    startContainer(Index.class, Search.class);
    await(() -> !plannedRestarts(List.of("index.password")).isEmpty());

    List<String> once =
        List.of("index.directory", "index.base", "index.threads", "index.driver", "search.shards");
    List<String> all = new ArrayList<>(once);
    all.addAll(List.of("index.page", "index.listed", "index.variable", "search.results", "other"));
    assertEquals(Set.copyOf(once), plannedRestarts(all));
    String report =
        connection
            .range(KeyRange.prefix("holdfast/instances/"))
            .keyValues()
            .get(0)
            .value()
            .asUtf8();
    assertFalse(report.contains("hush"), report);
  }

  @ApplicationScoped
  static class Finder {
    @Inject Search search;

    int results() {
      return search.results();
    }
  }

  @Test
  void aMemberOfAMappingIsUnreadUntilItIsCalled() throws InterruptedException {
    report();
    register(Map.of(), Map.of());
    startContainer(Finder.class, Search.class);
    assertEquals(1, bean(Finder.class).results());

    change(Map.of("search.results", "2", "search.shards", "3"));
    await(() -> hasState("search.results", "applied"));
    assertEquals("unread", states().get("search.shards").state());

    assertEquals(3, bean(Search.class).shards());
    await(() -> hasState("search.shards", "applied"));
  }

  @Test
  void aCopyOfAMappingCountsAsRead() throws InterruptedException {
    report();
    register(Map.of(), Map.of());
    startContainer(Holder.class, Search.class);
    assertEquals(1, bean(Holder.class).search.get().shards());

    change(Map.of("search.shards", "3"));

    await(() -> hasState("search.shards", "applied"));
  }

  @Singleton
  static class Holder {
    @Inject @LiveConfig Live<Search> search;
  }

  private boolean hasState(String name, String state) {
    return Optional.ofNullable(states().get(name))
        .filter(one -> one.state().equals(state))
        .isPresent();
  }

  /** Returns those of the properties for which a plan asks for a restart. */
  private Set<String> plannedRestarts(List<String> names) {
    List<KeyChange> puts =
        names.stream().map(one -> KeyChange.put("config/demo/" + one, "7")).toList();
    return Administration.of(connection)
        .schemas()
        .plan(puts, Plan.Options.DEFAULT)
        .applications()
        .stream()
        .flatMap(application -> application.profiles().stream())
        .flatMap(profile -> profile.changes().stream())
        .filter(Plan.Change::restartRequired)
        .map(Plan.Change::name)
        .collect(Collectors.toSet());
  }

  @Test
  void afterEachStepTheServerSaysWhatTheCodeGets() {
    new StateScenario(this).run();
  }

  @Test
  void whatAFollowerRefusesIsRejectedUntilItAcceptsAChange() throws InterruptedException {
    report();
    Config config = ConfigProvider.getConfig();
    try (ConfigWatch watch = ConfigWatch.forLater(config)) {
      watch.follow(changed -> config.getValue("size", Integer.class) > 0, changed -> {});
      for (List<String> step :
          List.of(List.of("0", "rejected"), List.of("1", "applied"), List.of("x", "rejected"))) {
        change(Map.of("size", step.get(0)));
        assertEquals(step.get(0), config.getValue("size", String.class));
        await(
            () -> states().containsKey("size") && states().get("size").state().equals(step.get(1)));
      }
    }
  }

  @Test
  void withoutAContainerAWriteWithoutEffectHidesNoRestart() throws InterruptedException {
    report();
    connection.put("config/demo/port", "1");
    register(Map.of("port", "2"), Map.of());
    Config config = ConfigProvider.getConfig();
    assertEquals(1, config.getValue("port", Integer.class));
    try (ConfigWatch watch = ConfigWatch.open(config, changed -> {})) {
      write("", Map.of("port", Optional.empty()));
      write("", Map.of("port", Optional.of("2")));
      await(() -> states().containsKey("port") && !states().get("port").state().equals("pending"));
      assertEquals("startup", states().get("port").state());
    }
  }

  private void report() {
    set("holdfast.config.report", "true");
    set("holdfast.config.profile", "prod");
    set("holdfast.config.instance", "start-" + ++starts);
  }

  @Override
  public void restart(Map<String, String> file, Map<String, String> variables) {
    if (container != null) {
      endContainer();
    }
    report();
    register(file, variables);
    startContainer(Sizes.class);
  }

  private void register(Map<String, String> file, Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>();
    variables.forEach(
        (property, value) ->
            environment.put(property.replace('.', '_').toUpperCase(Locale.ROOT), value));
    ConfigProviderResolver.instance()
        .registerConfig(
            new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .addDiscoveredInterceptors()
                .addDefaultSources()
                .addDiscoveredSources()
                .withSources(new PropertiesConfigSource(file, "application.properties", 250))
                .withSources(new EnvConfigSource(environment, 301))
                .build(),
            getClass().getClassLoader());
  }

  @Override
  public void write(String layer, Map<String, Optional<String>> values) {
    List<Operation> writes = new ArrayList<>();
    values.forEach(
        (property, value) -> {
          String key = "config/demo" + layer + "/" + property;
          writes.add(
              value.isPresent()
                  ? PutRequest.of(key, value.get())
                  : DeleteRequest.of(KeyRange.single(key)));
        });
    long revision = connection.txn(TxnRequest.of(writes.toArray(Operation[]::new))).revision();
    if (starts > 0) {
      Config config = ConfigProvider.getConfig();
      Await.until(
          () ->
              ConfigStatus.of(config).get(0).revision() >= revision && ConfigWatch.isQuiet(config),
          Duration.ofMinutes(1),
          () -> "revision " + revision + " is not applied");
    }
  }

  @Override
  public Map<String, String> values() {
    return bean(Sizes.class).values();
  }

  @Override
  public Map<String, StateScenario.Said> states() {
    InstanceStates found =
        Administration.of(connection)
            .schemas()
            .instanceStates("config/", "demo", List.of("prod"), "");
    Map<String, StateScenario.Said> states = new HashMap<>();
    if (found.instances().stream()
        .map(InstanceStates.Instance::name)
        .toList()
        .equals(List.of("start-" + starts))) {
      found
          .properties()
          .forEach(
              (property, all) ->
                  states.put(
                      property, new StateScenario.Said(all.get(0).state(), all.get(0).detail())));
    }
    return states;
  }
}
