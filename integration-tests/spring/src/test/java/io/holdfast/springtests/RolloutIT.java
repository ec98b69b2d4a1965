package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;

/** The evidence and the readiness that a Spring application gives a rollout. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class RolloutIT extends WithStore {
  private static final Plan PLAN = new Plan("100%", Duration.ofHours(1), TIMEOUT);
  private final Rollouts rollouts = Administration.of(STORE).rollouts();
  private int drafts;

  record Pool(@Value("${pool.size:1}") int size) {}

  /** Takes Actuator's check of the database down. */
  static class Breaker {
    @Autowired HikariDataSource database;

    @Value("${broken:false}")
    void setBroken(boolean broken) {
      if (broken) {
        database.close();
      }
    }
  }

  private void startInstance(Class<?>... beans) {
    settings.put("holdfast.config.report", "true");
    start(beans);
    await(() -> report().contains("\"id\":"));
  }

  private void roll(Plan plan, String... properties) {
    drafts++;
    rollouts.create(
        Draft.of(
            name + "-" + drafts,
            "config/" + name + "/",
            "",
            Stream.of(properties)
                .map(one -> one.split("=", 2))
                .map(one -> KeyChange.put("config/" + name + "/" + one[0], one[1]))
                .toArray(KeyChange[]::new)));
    rollouts.start(name + "-" + drafts, plan);
  }

  private Rollout rollout() {
    return rollouts.get(name + "-" + drafts).orElseThrow();
  }

  private Map<String, String> evidence() {
    await(
        () ->
            rollout().run().orElseThrow().phase() == Rollout.Phase.BAKING
                || !rollout().state().isActive());
    return rollout().findings().evidence().stream()
        .collect(Collectors.toMap(Rollout.Evidence::property, Rollout.Evidence::state));
  }

  private void assertRolledBack(String cause) {
    await(() -> !rollout().state().isActive());
    String reason = rollout().run().orElseThrow().reason().orElseThrow();
    assertTrue(reason.contains(cause), reason);
  }

  @Test
  void eachPropertyHasItsEvidence() {
    arguments.add("--mail.retry.delay=9s");
    startInstance(Mail.class);
    roll(PLAN, "mail.maxSize=2", "mail.limits.a=1", "mail.sizr=2", "mail.retry.delay=2s");
    await(() -> rollout().findings().evidence().size() == 4);
    assertEquals(
        Map.of(
            "mail.maxSize",
            "applied",
            "mail.limits.a",
            "applied",
            "mail.sizr",
            "unread",
            "mail.retry.delay",
            "overridden"),
        rollout().findings().evidence().stream()
            .collect(Collectors.toMap(Rollout.Evidence::property, Rollout.Evidence::state)));
  }

  @Test
  void aBadValueIsRolledBack() {
    startInstance(Complete.class, Mail.class, Pool.class, Breaker.class);
    roll(PLAN, "mail.max-size=0");
    assertRolledBack("violates the constraint Min");
    roll(PLAN, "pool.size=2");
    assertRolledBack("--restart");
    roll(PLAN, "broken=true");
    assertRolledBack("db is down");
    await(() -> property("broken") == null);
  }

  private void rollWithRestart(String property) {
    startInstance(Pool.class);
    roll(PLAN.withRestart(TIMEOUT), property);
    await(
        () ->
            rollout()
                .findings()
                .waitingFor()
                .filter(what -> what.contains("to start"))
                .isPresent());
  }

  @Test
  void anInstanceStartsWithAStagedChange() {
    rollWithRestart("pool.size=2");
    context.close();
    start(Pool.class);
    assertEquals(2, bean(Pool.class).size());
    assertEquals(Map.of("pool.size", "applied"), evidence());
  }

  @Test
  void aFailedStartRollsBack() {
    rollWithRestart("pool.size=two");
    assertThrows(BeanCreationException.class, () -> start(Pool.class));
    assertRolledBack("failed to start");
    start(Pool.class);
    assertEquals(1, bean(Pool.class).size());
  }
}
