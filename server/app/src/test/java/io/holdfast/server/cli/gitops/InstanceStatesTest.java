package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.driver.admin.Administration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The states that the server derives from instance reports, and how they are shown. */
@Tag("unit")
class InstanceStatesTest extends GitOpsFixture {
  private static final String ALL_APPLIED = "'states':{'seen':SEEN,'others':'applied'}";

  private String application() {
    return prefix.substring(0, prefix.length() - 1);
  }

  private String layer(String profile) {
    return "config/" + application() + profile + "/";
  }

  /** Writes the report of an instance with the profile prod that has the present revision. */
  private void report(String instance, String fields) {
    String json =
        "{'format':1,'instance':'%s','revision':SEEN,'prefixes':['%s','%s','config/application,prod/','config/application/']%s}"
            .formatted(instance, layer(",prod"), layer(""), fields.isEmpty() ? "" : "," + fields);
    store.put(
        "holdfast/instances/" + application() + "/" + instance,
        json.replace('\'', '"').replace("SEEN", Long.toString(revision())));
  }

  private Map<String, String> statesOf(String property) {
    Map<String, String> byInstance = new TreeMap<>();
    Administration.of(store)
        .schemas()
        .instanceStates("config/", application(), List.of("prod"), "")
        .properties()
        .getOrDefault(property, List.of())
        .forEach(one -> one.instances().forEach(name -> byInstance.put(name, one.state())));
    return byInstance;
  }

  private Result show(String options) {
    return admin("config show " + application() + " --profile=prod" + options).exits(0);
  }

  @Test
  void appliedIsNeverADefault() {
    store.put(layer("") + "payout.enabled", "false");
    report("uses", ALL_APPLIED);
    report("released", "");
    report("truncated", "'states':{'seen':SEEN,'listed':[{'state':'unread','names':['other']}]}");
    report(
        "later",
        "'states':{'seen':SEEN,'listed':[{'state':'new','names':['payout.enabled']}],'others':'applied'}");
    report(
        "variable",
        "'states':{'seen':SEEN,'listed':[{'state':'overridden','by':'EnvConfigSource','names':['payout.enabled']}],'others':'applied'}");

    show("").says("applied on 1 of 5; overridden on 1 of 5 by EnvConfigSource; received on 3 of 5");
    show(" -w json")
        .says("\"overridden\":[\"variable\"]", "\"overridden_by\":[\"EnvConfigSource\"]");
  }

  @Test
  void aValueIsPendingUntilTheInstanceHasSeenWhatMakesItWin() {
    store.put(layer("") + "size", "1");
    store.put(layer("") + "other", "1");
    report("one", ALL_APPLIED);
    store.put(layer(",prod") + "size", "2");
    assertEquals(Map.of("one", "pending"), statesOf("size"));
    assertEquals(Map.of("one", "applied"), statesOf("other"));

    report("one", ALL_APPLIED);
    store.delete(layer(",prod") + "size");
    assertEquals(Map.of("one", "pending"), statesOf("size"));

    store.put(layer(",prod") + "application.yaml", "size: 3");
    report("one", ALL_APPLIED);
    assertEquals(Map.of("one", "applied"), statesOf("size"));
    store.put(layer(",prod") + "application.yaml", "unrelated: 3");
    assertEquals(Map.of("one", "pending"), statesOf("size"));
  }

  @Test
  void theFindingsOfAReleasedLibraryCount() {
    store.put(layer("") + "pool.size", "1");
    store.put(layer("") + "pool", "1");
    report("rejects", "'rejected':[{'target':'Pool','reason':'invalid pool.size.'}]");
    report("restarts", "'restartRequired':['pool.size','deleted']");
    report("unread", "'evidence':[{'property':'pool.size','state':'unread'}]");

    assertEquals(
        Map.of("rejects", "rejected", "restarts", "startup", "unread", "unread"),
        statesOf("pool.size"));
    assertEquals(Map.of("restarts", "startup"), statesOf("deleted"));
    assertFalse(statesOf("pool").containsValue("rejected"));
    show("").says("rejected on 1 of 3; restart required on 1 of 3; unread on 1 of 3");
  }

  @Test
  void onlyValidReportsThatTheCallerMayReadCount() {
    store.put(layer("") + "size", "1");
    report("one", ALL_APPLIED);
    report("@dev@1", ALL_APPLIED);
    store.put("holdfast/instances/" + application() + "/text", "no report");
    show("").says("applied on 1 of 1", "is not an instance report");

    admin("role add partial").exits(0);
    admin("role grant-permission partial read " + layer("") + " --prefix").exits(0);
    admin("user add pat --new-user-password=pw").exits(0);
    admin("user grant-role pat partial").exits(0);
    show(" --user=pat:pw").says("instances are left out: no permission").omits(" on 1 of");

    // The layer of the profile may have another value.
    admin("role grant-permission partial read holdfast/instances/ --prefix").exits(0);
    show(" --user=pat:pw").says("received on 1 of 1");
  }
}
