package io.holdfast.springtests.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.spring.HoldfastConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The store refuses exactly the values that Spring rejects.
 *
 * <p>{@code -Dholdfast.seed=N} selects other changes, and {@code -Dholdfast.verdict.changes=N} sets
 * their number.
 */
@Tag("process")
@Tag("contract")
class SpringVerdictIT {
  private static final String LAYER = "config/shop/";
  private static final Map<String, String> REQUIRED =
      Map.of("value.needed", "1", "pool.needed", "1s", "pool.workers", "1");

  @TempDir static Path directory;
  private static Cluster store;
  private static Connection connection;
  private static Schemas schemas;

  @BeforeAll
  static void publishSchema() {
    store = Cluster.start(Flavor.HOLDFAST, 1, directory);
    String url = "etcd://" + store.endpoints();
    connection = Drivers.connect(url + "?requestTimeout=60s");
    schemas = Administration.of(connection).schemas();
    REQUIRED.forEach((name, value) -> connection.put(LAYER + name, value));
    try (ConfigurableApplicationContext shop =
        new SpringApplicationBuilder(Shop.class)
            .web(WebApplicationType.NONE)
            .environment(Judge.environment())
            .initializers(context -> Judge.addFile(context.getEnvironment()))
            .run(
                "--spring.application.name=shop",
                "--spring.config.import=holdfast:" + url,
                "--holdfast.config.url=" + url,
                "--holdfast.config.startup-timeout=2m",
                "--logging.level.root=ERROR",
                "--holdfast.config.publish-schema=true",
                "--holdfast.config.schema-file=" + directory.resolve("schema.json"))) {
      Await.until(
          () -> !schemas.get(LAYER).isEmpty(),
          Duration.ofMinutes(2),
          () -> "a schema of " + shop.getId());
    }
  }

  @AfterAll
  static void stopStore() {
    connection.close();
    store.close();
  }

  @Test
  void generatedChangesGetSpringsVerdict() {
    int count = Integer.getInteger("holdfast.verdict.changes", 400);
    Changes generator = new Changes(new Random(Long.getLong("holdfast.seed", 1)));
    List<String> mismatches = new ArrayList<>();
    int accepted = 0;
    try (Judge spring = new Judge()) {
      for (int i = 0; i < count; i++) {
        Map<String, Optional<String>> changes = generator.next();
        changes
            .entrySet()
            .removeIf(one -> one.getValue().isEmpty() && !REQUIRED.containsKey(one.getKey()));
        Map<String, String> stored = new HashMap<>(REQUIRED);
        changes.forEach(
            (name, value) -> stored.compute(name, (same, former) -> value.orElse(null)));
        boolean valid = spring.accepts(stored, changes.keySet());
        accepted += valid ? 1 : 0;
        Schemas.Verdict verdict = schemas.check(operations(changes));
        // A write takes shortcuts that a check does not.
        if (verdict.isValid() != valid || isWritten(changes) != valid) {
          mismatches.add(
              (valid ? "Spring accepts " : "Spring rejects ") + changes + " " + verdict.findings());
        }
      }
    }
    System.out.printf(
        "%d changes, %d accepted by Spring, %d other verdicts%n",
        count, accepted, mismatches.size());
    assertEquals("", String.join("\n", mismatches));
    assertTrue(accepted > count / 4 && accepted < count * 3 / 4, "accepted: " + accepted);
  }

  /** Plain Spring runs expressions, so an instance with the starter and no schema is the judge. */
  @Test
  void expressionsGetTheStartersVerdict() {
    String layer = "config/judge/";
    String url = "etcd://" + store.endpoints();
    REQUIRED.forEach((name, value) -> connection.put(layer + name, value));
    List<String> values =
        List.of(
            "1",
            "#{1}",
            "${nowhere:#{null}}",
            "1#{null}",
            "1#{",
            "#${nowhere:}{1}",
            "${nowhere:#}{1}",
            "${random.int(1)}#{1}",
            "it's",
            "it''s",
            "'a'",
            "'+1+'",
            "1+1",
            "{a:{1,-2}}",
            "{a:b}",
            "T(String)",
            "1}#{2");
    int rejected = 0;
    try (ConfigurableApplicationContext judge =
        new SpringApplicationBuilder(Shop.class)
            .web(WebApplicationType.NONE)
            .environment(Judge.environment())
            .initializers(context -> Judge.addFile(context.getEnvironment()))
            .run(
                "--spring.application.name=judge",
                "--holdfast.config.url=" + url,
                "--holdfast.config.startup-timeout=2m",
                "--logging.level.root=ERROR")) {
      HoldfastConfig config = judge.getBean(HoldfastConfig.class);
      for (String name :
          List.of(
              "value.text",
              "value.an-int",
              "other.ref",
              "value.spel",
              "value.operand",
              "one.text")) {
        for (String value : values) {
          long revision = connection.put(layer + name, value).revision();
          Await.until(
              () -> config.revision() >= revision && config.isIdle(),
              Duration.ofMinutes(2),
              () -> name);
          boolean valid = config.rejected().isEmpty();
          rejected += valid ? 0 : 1;
          String change = name + "=" + value + " " + config.rejected();
          assertEquals(valid, check(name, value).isValid(), change);
          assertEquals(valid, isWritten(Map.of(name, Optional.of(value))), change);
        }
        connection.delete(layer + name);
      }
    }
    assertTrue(rejected > values.size() * 2, "rejected: " + rejected);
  }

  private static List<Operation> operations(Map<String, Optional<String>> changes) {
    List<Operation> operations = new ArrayList<>();
    changes.forEach(
        (name, value) -> {
          String key = LAYER + name.replace("/", "\\/");
          operations.add(
              value.isPresent()
                  ? PutRequest.of(key, value.get())
                  : DeleteRequest.of(KeyRange.single(key)));
        });
    return operations;
  }

  /** Undoes the write. */
  private static boolean isWritten(Map<String, Optional<String>> changes) {
    try {
      connection.txn(new TxnRequest(List.of(), operations(changes), List.of()));
    } catch (HoldfastException refused) {
      assertEquals(ErrorState.SCHEMA_VIOLATION, refused.errorState(), refused.getMessage());
      return false;
    }
    Map<String, Optional<String>> undo = new HashMap<>();
    changes.keySet().forEach(name -> undo.put(name, Optional.ofNullable(REQUIRED.get(name))));
    connection.txn(new TxnRequest(List.of(), operations(undo), List.of()));
    return true;
  }

  private static Schemas.Verdict check(String name, String value) {
    return schemas.check(List.of(PutRequest.of(LAYER + name, value)));
  }

  @Test
  void settingsWithoutABeanComeFromMetadata() {
    assertFalse(check("logging.level.com.example", "LOUD").isValid());
    assertTrue(check("logging.level.com.example", "false").isValid());
    assertFalse(check("spring.main.banner-mode", "loud").isValid());
    Schemas.Verdict unused = check("spring.jdbc.template.max-rows", "many");
    assertTrue(unused.isValid());
    assertTrue(unused.toString().contains("if the application reads it"), unused.toString());
  }

  @Test
  void theSchemaListsWhatIsUncheckedAndHasNoSecret() throws IOException {
    String file = Files.readString(directory.resolve("schema.json"));
    for (String expected :
        List.of(
            "the value of custom.color: only the application has the converter",
            "value.spel: it is part of an expression",
            "@Email on custom.mail",
            "db.hidden-word")) {
      assertTrue(file.contains(expected), expected);
    }
    assertFalse(file.contains("hunter2"));
    assertFalse(file.contains("ONE_FROMENV"), "a file is for other environments");
  }
}
