package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.InstanceStates;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.harness.StateScenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** What the server says about each property agrees with what a Spring application gets. */
@Tag("process")
@Tag("spring-features")
class PropertyStatesIT extends WithStore implements StateScenario.Application {
  @TempDir Path folder;
  private int starts;

  static class Sizes {
    @Value("${field.size:0}")
    int field;

    final int fixed;

    Sizes(@Value("${fixed.size:0}") int fixed) {
      this.fixed = fixed;
    }
  }

  @ConfigurationProperties("gate")
  record Gate(int port, String id, List<String> hosts, Map<String, String> rules) {}

  @EnableConfigurationProperties(Gate.class)
  static class WithGate {}

  static class Index {
    @Value("${index.page:1}")
    int page;

    final List<String> opened;

    Index(Environment environment) {
      opened =
          List.of(
              environment.getProperty("index.max-threads", "1"),
              environment.getProperty("index.variable", "1"),
              environment.getProperty("index.directory", ""));
    }
  }

  @Test
  void aPlanNamesWhatStartupCodeHasLookedUpBeforeAnyChange() {
    start(
        List.of("index.directory=${index.base}/a", "index.base=0"),
        Map.of("index.variable", "2"),
        Index.class);
    List<String> once = List.of("index.max-threads", "index.directory", "index.base");
    await(() -> plannedRestarts(once).size() == once.size());
    assertEquals(Set.of(), plannedRestarts(List.of("index.page", "index.variable", "other")));
  }

  @ConfigurationProperties("model")
  static class Model {
    private String baseUrl = "a";
    private int turns = 1;
    private final Keys keys = new Keys();

    static class Keys {
      private String salt = "b";
      private int bits = 1;

      public void setSalt(String salt) {
        this.salt = salt;
      }

      public void setBits(int bits) {
        this.bits = bits;
      }
    }

    public void setBaseUrl(String baseUrl) {
      this.baseUrl = baseUrl;
    }

    public void setTurns(int turns) {
      this.turns = turns;
    }

    public Keys getKeys() {
      return keys;
    }

    int cost() {
      return turns * keys.bits;
    }
  }

  @EnableConfigurationProperties(Model.class)
  static class ModelClient {
    final String address;

    ModelClient(Model model) {
      address = model.baseUrl + model.getKeys().salt;
    }
  }

  @Test
  void aPlanNamesWhatStartupCodeHasReadFromAPropertiesBean() {
    start(List.of(), Map.of(), ModelClient.class);
    List<String> once = List.of("model.base-url", "model.keys.salt");
    await(() -> plannedRestarts(once).size() == once.size());
    assertEquals(Set.of(), plannedRestarts(List.of("model.turns", "model.keys.bits")));
  }

  /** Returns those of the properties for which a plan asks for a restart. */
  private Set<String> plannedRestarts(List<String> names) {
    List<KeyChange> puts =
        names.stream().map(one -> KeyChange.put("config/" + name + "/" + one, "7")).toList();
    return Administration.of(STORE)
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
  void importingTheUnchangedFileLeavesNoFinding() {
    String[] file = {
      "gate.port=1",
      "gate.id=${random.uuid}",
      "gate.hosts[0]=a",
      "gate.hosts[1]=b",
      "gate.rules[/login]=open",
      "gate.rules[/**]=closed",
      "nobody.reads=1"
    };
    start(List.of(file), Map.of(), WithGate.class);

    change("gate.hosts[0]=a");
    assertEquals(Set.of("gate.hosts[0]"), config().restartRequired(), "the list is shorter");
    // A key's slashes would become dots.
    change("application.properties=" + String.join("\n", file), "gate.hosts[0]");
    assertEquals(Set.of(), config().restartRequired());
    await(
        () ->
            states().values().stream()
                    .filter(one -> one.state().matches("applied|unchanged"))
                    .count()
                >= file.length);
    assertEquals(
        List.of(),
        states().values().stream()
            .filter(one -> !one.state().matches("applied|unchanged"))
            .toList());
    assertEquals("unchanged", states().get("nobody.reads").state());

    change("gate.port=2");
    assertEquals(Set.of("gate.port"), config().restartRequired());
    change("gate.port", "application.properties");
    assertEquals(Set.of(), config().restartRequired());
  }

  private void start(List<String> lines, Map<String, String> variables, Class<?> bean) {
    Path file = folder.resolve("application.properties");
    try {
      Files.write(file, lines);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    settings.put("spring.config.additional-location", file.toUri().toString());
    settings.put("spring.profiles.active", "prod");
    settings.put("holdfast.config.report", "true");
    settings.put("holdfast.config.instance", "start-" + ++starts);
    Map<String, Object> environment = new HashMap<>();
    variables.forEach(
        (property, value) ->
            environment.put(property.replace('.', '_').toUpperCase(Locale.ROOT), value));
    start(
        application ->
            application.environment(
                new StandardEnvironment() {
                  @Override
                  public Map<String, Object> getSystemEnvironment() {
                    return environment;
                  }
                }),
        bean);
  }

  @Override
  public void restart(Map<String, String> file, Map<String, String> variables) {
    if (context != null) {
      context.close();
    }
    start(file.entrySet().stream().map(Object::toString).toList(), variables, Sizes.class);
  }

  @Override
  public void write(String layer, Map<String, Optional<String>> values) {
    change(
        values.entrySet().stream()
            .map(
                one ->
                    "config/%s%s/%s%s"
                        .formatted(
                            name, layer, one.getKey(), one.getValue().map("="::concat).orElse("")))
            .toArray(String[]::new));
  }

  @Override
  public Map<String, String> values() {
    return Map.of(
        StateScenario.FIELD,
        Integer.toString(bean(Sizes.class).field),
        StateScenario.FIXED,
        Integer.toString(bean(Sizes.class).fixed),
        StateScenario.LOOKUP,
        context.getEnvironment().getProperty(StateScenario.LOOKUP, "0"));
  }

  @Override
  public Map<String, StateScenario.Said> states() {
    InstanceStates found =
        Administration.of(STORE).schemas().instanceStates("config/", name, List.of("prod"), "");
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
