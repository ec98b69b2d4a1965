package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.cli.DelCommand;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.TxnCommand;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands that write one property or key, and what they say about the result. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class PropertyCommandsTest extends ShopFixture {
  private static final String APPLIED = "'others':'applied'";
  private static final String WORKERS = "'name':'workers','type':'int','restartRequired':true";
  private static final String RESTART = "workers takes full effect only at startup";

  @Test
  void aPropertyIsFoundByItsNameWhateverItsKey() {
    put("shop/job/timeout", "1");
    put("shop/job.timeout", "2");
    assertEquals("2\n", config("get shop job.timeout").exits(0).out());
    config("set shop job/timeout 3").exits(0);
    assertEquals(Map.of("shop/job/timeout", "1", "shop/job.timeout", "3"), keys());
    config("set shop job.timeout 4 --profile=prod").exits(0);
    assertEquals("4\n", config("get shop job.timeout --profile=prod").out());
    config("unset shop job.timeout").exits(0);
    assertEquals(Map.of("shop,prod/job/timeout", "4"), keys());
    config("get shop job.timeout").exits(1).says("not stored");
    config("unset shop job.timeout").exits(1);
  }

  @Test
  void theUnsetSettingsOfAFrameworkAreShownLast() {
    String json =
        SchemaStore.shop(
            "'dialect':'spring','mappings':['server.fleet']",
            "'name':'holdfast.config.url','type':'string'",
            "'name':'server.fleet.size','type':'int'",
            "'name':'spring.mail.host','type':'string'",
            "'name':'spring.servlet.multipart.enabled','type':'boolean'",
            "'name':'vets','type':'int'");
    store.put(
        "holdfast/schemas/" + prefix + "shop/@application/1",
        json.replace("Schema\":1", "Schema\":2"));
    put("shop/spring.mail.host", "post");
    assertEquals(
        List.of(
            "PROPERTY",
            "server.fleet.size",
            "spring.mail.host",
            "vets",
            "holdfast.config.url",
            "spring.servlet.multipart.enabled"),
        config("show shop").exits(0).out().lines().map(line -> line.split(" ", -1)[0]).toList());
  }

  @Test
  void unsetNamesTheKeyThatItCannotRemove() {
    put("shop/application.yaml", "size: 1");
    config("unset shop size").exits(1).says("shop/application.yaml");
    config("unset shop size --profile=prod").exits(1).says("shop/application.yaml");
  }

  @Test
  void aListIsSetAndRemovedAsAWhole() {
    put("shop/hosts[0]", "a");
    put("shop/hosts[1]", "b");
    config("set shop hosts[1] c --profile=prod").exits(0);
    assertEquals("a\nc\n", config("get shop hosts --profile=prod").out());
    config("unset shop hosts --profile=prod").exits(0);
    config("set shop hosts x,y").exits(0);
    config("set shop hosts[1] z").exits(2).says("whole list");
    config("set shop hosts[0] z --profile=prod").exits(2);
    assertEquals(Map.of("shop/hosts", "x,y"), keys());
  }

  @Test
  void aSecretIsMaskedUnlessRevealed() {
    withInput("pa$$word\n", () -> config("set shop db.password --literal"))
        .exits(0)
        .omits("$word")
        .omits("warning");
    config("get shop db.password").exits(1).says("--reveal").omits("***").omits("$word");
    config("get shop db.password -w json").exits(1).omits("$word");
    assertEquals("pa$$word\n", config("get shop db.password --reveal").out());
    config("set shop db.password pa$$word2").exits(2).says("--literal").omits("$word");
  }

  @Test
  void setSaysWhatTheInstancesOfEachProfileDidWithTheValue() {
    put("shop,test/size", "0");
    report("tester", "test", APPLIED);
    assertEquals(
        "size: applied on 2 of 3; overridden on 1 of 3 by " + prefix + "shop,test/size\n",
        setSize("1", APPLIED).exits(0).out());
    setSize("2", "'listed':[{'state':'rejected','names':['size']}]")
        .exits(1)
        .says("applied on 1 of 3", "rejected on 1 of 3", "config rollback");
  }

  @Test
  void setAdvisesARestartOnlyIfAnInstanceNeedsIt() {
    schema("", "'name':'size','type':'int','restartRequired':true");
    setSize("2", "'listed':[{'state':'startup','names':['size']}]").says("restart the instances");
    setSize("1", APPLIED).exits(0).omits("restart the instances");
  }

  @Test
  void setSaysWhyAValueCountsAsUnread() {
    setSize("1", "'listed':[{'state':'unread','by':'Pool may keep it','names':['size']}]")
        .says("unread on 1 of 2 (Pool may keep it)");
  }

  /** Sets the property while one instance applies it, and another reports these states. */
  private Result setSize(String value, String states) {
    report("one", "dev", APPLIED);
    report("two", "prod", APPLIED);
    CompletableFuture<Void> instances =
        CompletableFuture.runAsync(
            () -> {
              while (!value.equals(keys().get("shop/size"))) {
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
              }
              report("one", "dev", APPLIED);
              report("two", "prod", states);
            });
    Result result = config("set shop size " + value).says("at revision");
    instances.join();
    return result;
  }

  @Test
  void getPrintsNoValueThatAnUnreadableLayerMayOverride() {
    put("application/size", "1");
    put("application,prod/size", "2");
    put("shop/own", "3");
    String name = prefix.replace("/", "-") + "reader";
    admin("role add " + name).exits(0);
    for (String layer : List.of("shop/", "shop,prod/", "application/")) {
      admin("role grant-permission %s --prefix read %s".formatted(name, prefix + layer)).exits(0);
    }
    admin("user add " + name + " --new-user-password=pw").exits(0);
    admin("user grant-role " + name + " " + name).exits(0);
    String user = "--user=" + name + ":pw";
    run(new ConfigCommand(), "get", "shop", "size", "--profile=prod", "--prefix=" + prefix, user)
        .exits(5)
        .says("application,prod/");
    assertEquals(
        "3\n",
        run(new ConfigCommand(), "get", "shop", "own", "--profile=prod", "--prefix=" + prefix, user)
            .out());
  }

  @Test
  void aValueThatAProfileHidesIsOverridden() {
    put("shop,prod/size", "1");
    report("one", "prod", APPLIED);
    config("set shop size 2").exits(1).says("overridden on 1 of 1 by " + prefix + "shop,prod/size");
  }

  @Test
  void repeatingACommandDoesNotMakeItSucceed() {
    put("shop/size", "1");
    report("one", "prod", "'listed':[{'state':'build-time','names':['size']}]");
    config("set shop size 1").exits(1).says("nothing to change", "build-time on 1 of 1");
  }

  @Test
  void unsetFailsIfTheRemainingValueIsRejected() {
    put("shop/size", "-1");
    put("shop,prod/size", "1");
    report("one", "prod", APPLIED);
    CompletableFuture<Void> instance =
        CompletableFuture.runAsync(
            () -> {
              while (keys().containsKey("shop,prod/size")) {
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
              }
              report("one", "prod", "'listed':[{'state':'rejected','names':['size']}]");
            });
    config("unset shop size --profile=prod").exits(1).says("rejected on 1 of 1", "config rollback");
    instance.join();
  }

  @Test
  void unsetDoesNotRepeatWhatAnInstanceReportedBefore() {
    put("shop/size", "1");
    report(
        "one",
        "prod",
        "'listed':[{'state':'startup','names':['size']}]},'restartRequired':['size'],'more':{");
    Result result = config("unset shop size --command-timeout=10s").exits(0);
    assertEquals("size: removed from " + prefix + "shop/; pending on 1 of 1\n", result.out());
  }

  @Test
  void setDoesNotWaitLongForAnInstance() {
    assertEquals("size: stored; no instance reports\n", config("set shop size 0").exits(0).out());
    report("silent", "prod", APPLIED);
    assertEquals(
        "size: pending on 1 of 1\n",
        config("set shop size 1 --command-timeout=10s").exits(0).out());
  }

  @Test
  void aSpringInstanceWithoutAProfileCountsOnce() {
    store.put(
        "holdfast/schemas/" + prefix + "shop/@application/1",
        """
        {"holdfastSchema":2,"dialect":"spring","application":"shop","profiles":["default"],
         "properties":[{"name":"size"}]}""");
    report("one", "default", APPLIED);
    config("set shop size 1 --command-timeout=10s").exits(0).says("size: pending on 1 of 1");
  }

  @Test
  void setIsCheckedLikeADraft() {
    schema("", WORKERS, "'name':'greeting'");
    config("set shop workers ten").exits(1).says("whole number");
    config("set shop %prod.workers 1").exits(2).says("--profile");
    config("set shop workers 1 --profile=a,b").exits(2);
    config("set shop holdfast.config.url etcd://a").exits(2).says("before the store");
    config("set shop workers 1 --profile=").exits(2);
    withInput("", () -> config("set shop greeting")).exits(2);
    assertEquals(Map.of(), keys());
    config("set shop greting a").exits(1).says("did you mean greeting?");
    config("set shop workers 2").exits(0).says(RESTART);
    config("set shpo workers 2").exits(2).says("did you mean shop?");
    config("set shop spring.profiles.active prod").exits(2).says("before the store");
  }

  @Test
  void aChangeOfAProtectedProfileBecomesADraft() {
    requireApproval("shop,prod/");
    config("set shop size 1 --profile=prod")
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("holdfast draft approve");
    assertEquals(Map.of(), keys());
    admin("draft list --application=shop --prefix=" + prefix).says("set-size");
  }

  @Test
  void aPutWithoutAValueIsRefused() {
    put("shop/size", "1");
    withInput("", () -> run(new PutCommand(), prefix + "shop/size", ROOT)).exits(2).says("\"\"");
    assertEquals(Map.of("shop/size", "1"), keys());
    run(new PutCommand(), prefix + "shop/size", "", ROOT).exits(0);
    assertEquals(Map.of("shop/size", ""), keys());
  }

  @Test
  void everyWriteOfAKeySaysWhatADraftWould() {
    schema("", WORKERS, "'name':'greeting'");
    String shop = prefix + "shop/";
    run(new PutCommand(), shop + "greting", "a", ROOT).exits(0).says("did you mean greeting?");
    assertEquals("", run(new PutCommand(), shop + "greeting", "a", ROOT).exits(0).err());
    run(new PutCommand(), shop + "workers", "2", ROOT).exits(0).says(RESTART);
    withNotes(() -> run(new DelCommand(), shop + "workers", ROOT)).exits(0).says(RESTART);
    String requests = "\nput %sworkers 3\nput %sgreetin a\n".formatted(shop, shop);
    withInput(requests, () -> run(new TxnCommand(), ROOT))
        .exits(0)
        .says(RESTART, "did you mean greeting?");
  }

  @Test
  void aWarningOfTheStoreIsPrintedOnce() {
    schema("'overridden':['size']", "'name':'size'");
    Result result = withNotes(() -> run(new PutCommand(), prefix + "shop/size", "1", ROOT));
    assertEquals(1, result.err().lines().filter(line -> line.contains("above the")).count());
  }

  @Test
  void aStoredSettingOfTheLibraryIsNeverSaidToApply() {
    String name = "holdfast.config.report";
    run(new PutCommand(), prefix + "shop/" + name, "true", ROOT).exits(0).says("has no effect");
    report("one", "prod", "'listed':[{'state':'startup','names':['" + name + "']}]");
    report("two", "prod", APPLIED);
    config("show shop --profile=prod").says("overridden on 2 of 2").omits("restart required");
  }
}
