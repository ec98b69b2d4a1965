package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.harness.Await;
import io.holdfast.harness.StateScenario;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the server says about each property agrees with what a CDI application gets. */
@Tag("process")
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
