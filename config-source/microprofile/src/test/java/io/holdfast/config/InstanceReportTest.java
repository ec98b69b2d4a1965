package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.smallrye.config.SmallRyeConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** What an instance tells the store of itself. */
@Tag("process")
@Tag("library-features")
class InstanceReportTest extends ApplicationWithStore {
  private List<KeyValue> reports() {
    return connection.range(KeyRange.prefix("holdfast/instances/")).keyValues();
  }

  private void awaitReported(long revision) throws InterruptedException {
    await(
        () ->
            reports().stream()
                .anyMatch(
                    report -> report.value().asUtf8().contains("\"revision\":" + revision + ",")));
  }

  @Test
  void onlyWhoOptsInReportsEachRevisionUntilItCloses() throws Exception {
    // The watched range, from application/ to shop/, then holds the reports themselves.
    set("holdfast.config.prefix", "");
    set("holdfast.config.application", "shop");
    long first = connection.put("shop/greeting", "hello").revision();
    config();
    set("holdfast.config.report", "true");
    set("holdfast.config.instance", "shop \"0\"");
    SmallRyeConfig config = config();
    awaitReported(first);
    long second = connection.put("shop/greeting", "ahoy").revision();
    connection.put("other/greeting", "not ours");
    awaitReported(second);

    assertEquals(1, reports().size());
    KeyValue report = reports().get(0);
    assertEquals(
        "holdfast/instances/shop/" + Long.toHexString(report.leaseId()), report.key().asUtf8());
    Map<String, Object> told = new Yaml().load(report.value().asUtf8());
    assertEquals(
        Set.of("format", "instance", "revision", "startRevision", "since", "prefixes", "evidence"),
        told.keySet());
    assertTrue(((Number) told.get("startRevision")).longValue() < second, told::toString);
    assertEquals("shop \"0\"", told.get("instance"));
    assertEquals(List.of("shop/", "application/"), told.get("prefixes"));

    ask("lease/revoke", "{\"ID\":\"" + report.leaseId() + "\"}");
    awaitReported(second);
    source(config).orElseThrow().close();
    await(() -> reports().isEmpty());
  }

  @Test
  void aRefusedReportIsLoggedOnceAndHindersNothing() throws Exception {
    connection.put("config/demo/greeting", "hello");
    ask("maintenance/alarm", "{\"action\":\"ACTIVATE\",\"memberID\":1,\"alarm\":\"NOSPACE\"}");
    set("holdfast.config.report", "true");
    SmallRyeConfig config = config();
    assertEquals("hello", config.getValue("greeting", String.class));
    await(() -> !logged(Level.WARNING).isEmpty());
    long revision = connection.delete("config/demo/greeting").revision();
    awaitValue(config, "greeting", "(missing)");

    ask("maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"memberID\":1,\"alarm\":\"NOSPACE\"}");
    awaitReported(revision);
    assertEquals(
        1, logged(Level.WARNING).stream().filter(line -> line.contains("cannot report")).count());
  }
}
