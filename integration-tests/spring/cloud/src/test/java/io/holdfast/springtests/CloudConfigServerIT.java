package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.annotation.PostConstruct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.config.server.EnableConfigServer;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/**
 * One application gets the same random changes and reverts from a Config Server, with a refresh
 * after each, and from the store. {@code -Dholdfast.seed} selects other changes.
 */
@Tag("process")
@Tag("spring-features")
class CloudConfigServerIT extends CloudApplication {
  private static final long SEED = Long.getLong("holdfast.seed", 1);
  private static final int ROUNDS = 3;

  /** Log levels are valid values for all properties. */
  private static final List<String> VALUES = List.of("INFO", "DEBUG", "TRACE");

  private static final String DEFAULT = "WARN";

  @TempDir Path repository;

  @EnableConfigServer
  static class ConfigServer {}

  @RefreshScope
  static class Scoped {
    private final String value;

    Scoped(@Value("${scoped:WARN}") String value) {
      this.value = value;
    }

    String value() {
      return value;
    }
  }

  @ConfigurationProperties("shop")
  static class Shop {
    final Map<String, String> map = new HashMap<>();
    final List<String> list = new ArrayList<>(List.of(DEFAULT));
    String text = DEFAULT;
    String derived;

    public Map<String, String> getMap() {
      return map;
    }

    public List<String> getList() {
      return list;
    }

    public void setText(String text) {
      this.text = text;
    }

    @PostConstruct
    void derive() {
      derived = text;
    }
  }

  static class Singleton {
    final String fixed;
    volatile String heard = DEFAULT;

    @Value("${field:WARN}")
    String field;

    @Autowired Environment environment;

    Singleton(@Value("${fixed:WARN}") String fixed) {
      this.fixed = fixed;
    }

    @EventListener
    void changed(EnvironmentChangeEvent event) {
      if (event.getKeys().contains("heard")) {
        heard = environment.getProperty("heard", DEFAULT);
      }
    }

    @Bean
    @RefreshScope
    Supplier<String> client(Shop shop) {
      String value = shop.map.getOrDefault("client", DEFAULT);
      return () -> value;
    }
  }

  /** By property, the value that the application is using. */
  private final Map<String, Supplier<Object>> probes =
      new TreeMap<>(
          Map.of(
              "scoped", () -> bean(Scoped.class).value(),
              "shop.text", () -> bean(Shop.class).derived,
              "shop.list[0]", () -> bean(Shop.class).list.get(0),
              "shop.map.client", () -> context.getBean("client", Supplier.class).get(),
              "fixed", () -> bean(Singleton.class).fixed,
              "field", () -> bean(Singleton.class).field,
              "heard", () -> bean(Singleton.class).heard,
              "route", () -> get("/shop").substring(1),
              "logging.level.acme",
                  () ->
                      ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger("acme"))
                          .getEffectiveLevel()
                          .toString()));

  /** The content of the configuration after each change. Each round changes every property. */
  private List<Map<String, String>> states(Random random) {
    List<Map<String, String>> states = new ArrayList<>();
    Map<String, String> state = new TreeMap<>();
    List<String> names = new ArrayList<>(probes.keySet());
    for (int round = 0; round < ROUNDS; round++) {
      Collections.shuffle(names, random);
      for (String property : names) {
        Map<String, String> next = new TreeMap<>(state);
        next.put(property, VALUES.get(round));
        states.add(next);
        // A lasting "restart required" would hide wrong reports of "current".
        if (property.equals("fixed") || random.nextBoolean()) {
          states.add(state);
        } else {
          state = next;
        }
      }
    }
    states.add(Map.of());
    return states;
  }

  private Set<String> stale(Map<String, String> state) {
    return probes.keySet().stream()
        .filter(one -> !state.getOrDefault(one, DEFAULT).equals(probes.get(one).get()))
        .collect(Collectors.toSet());
  }

  private static String document(Map<String, String> state) {
    return state.entrySet().stream()
        .map(one -> one + "\n")
        .collect(Collectors.joining("", "version=1\n", ""));
  }

  private void startApplication() {
    useGateway("webflux");
    String route = GATEWAY + "webflux.routes[0].";
    settings.put(route + "id", "shop");
    settings.put(route + "uri", backendUrl);
    settings.put(route + "predicates[0]", "Path=/shop");
    settings.put(route + "filters[0]", "SetPath=/${route:WARN}");
    start(Complete.class, Scoped.class, Shop.class, Singleton.class);
  }

  private List<Set<String>> staleWithConfigServer(List<Map<String, String>> states)
      throws IOException {
    Path file = Files.writeString(repository.resolve(name + ".properties"), document(Map.of()));
    Map<String, Object> forStore = Map.copyOf(settings);
    useGateway("none");
    settings.remove("spring.config.import");
    settings.put("spring.profiles.active", "native");
    settings.put(
        "spring.cloud.config.server.native.search-locations", repository.toUri().toString());
    start(Complete.class, ConfigServer.class);
    settings.remove("spring.profiles.active");
    settings.put("spring.cloud.config.enabled", true);
    settings.put("spring.config.import", "configserver:" + request("").build().uri());
    startApplication();
    List<Set<String>> stale = new ArrayList<>();
    for (Map<String, String> state : states) {
      Files.writeString(file, document(state));
      refresh();
      stale.add(stale(state));
    }
    stopApplications();
    settings.putAll(forStore);
    return stale;
  }

  @Test
  void whatTakesEffectThereTakesEffectHere() throws IOException {
    Random random = new Random(SEED);
    List<Map<String, String>> states = states(random);
    List<Set<String>> there = staleWithConfigServer(states);
    assertTrue(
        there.stream().noneMatch(stale -> stale.contains("scoped") || stale.contains("route")),
        "Config Server's changes did not arrive: " + there);
    startApplication();
    for (int step = 0; step < states.size(); step++) {
      change("application.properties=" + document(states.get(step)));
      Set<String> here = stale(states.get(step));
      String message =
          "seed %d, step %d: stale here %s, there %s".formatted(SEED, step, here, there.get(step));
      assertTrue(there.get(step).containsAll(here), message);
      if (random.nextInt(5) == 0) {
        refresh();
        assertEquals(here, stale(states.get(step)), message);
      }
      assertEquals(here, config().restartRequired(), message);
      assertEquals(here.isEmpty(), isCurrent(), message);
    }
  }
}
