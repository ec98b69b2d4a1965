package io.holdfast.server.cli.gitops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.PutCommand;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each command that takes a profile warns of one that does not exist. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class UnknownProfileTest extends GitOpsFixture {
  private static final String WARNING =
      "shop has no profile prdo; the known profiles are prod, dev";

  @BeforeEach
  void addShop() {
    prefix += "config/";
    put("shop/mode", "open");
    put("shop,dev/mode", "test");
    put("shop,prod/mode", "fast");
  }

  private Result write(String key) {
    return withNotes(() -> run(new PutCommand(), prefix + key, "1", ROOT)).exits(0);
  }

  private Result show(String application, String options) {
    return admin("config show " + application + " --prefix=" + prefix + " " + options).exits(0);
  }

  @Test
  void readsWarnAndPrintTheSameData() {
    Result typo = show("shop", "--profile=prdo --format=env").says("warning: " + WARNING);
    assertEquals(show("shop", "--format=env").out(), typo.out());
    show("shop", "--profile=dev,staging").says("no profile staging").omits("no profile dev");
    show("shop", "--profile=prod").omits("no profile");
    admin("config history shop --profile=prdo --prefix=" + prefix).exits(0).says(WARNING);
    admin("config rollback shop " + revision() + " --profile=prdo --prefix=" + prefix)
        .exits(0)
        .says(WARNING);
  }

  @Test
  void everyOriginMakesAProfileKnown() {
    put("shop/%named.mode", "1");
    put("shop/application.yaml", "spring.config.activate.on-profile: section\nmode: 2");
    put("application,eu/zone", "eu");
    grant("granted", "shop", "instance", "granted");
    store.put(
        "holdfast/applications/" + URLEncoder.encode(prefix + "shop/", UTF_8),
        "{\"format\":1,\"profiles\":[\"created+grouped\"],\"later\":true}");
    store.put(
        "holdfast/instances/shop/1",
        "{\"prefixes\":[\"%sshop,running/\",\"%<sshop/\"]}".formatted(prefix));
    show("shop", "--profile=named,section,eu,granted,created,grouped,running").omits("no profile");
    show("shop", "--profile=other")
        .says("are created, dev, granted, grouped, named, prod, running, section");
  }

  @Test
  void aWriteWarnsOfATypoButNotOfANewProfile() {
    assertEquals(
        List.of(WARNING),
        Administration.of(store)
            .schemas()
            .plan(List.of(KeyChange.put(prefix + "shop,prdo/a", "1")), Plan.Options.DEFAULT)
            .notes());
    write("shop,prod/a").omits("no profile");
    write("shop,prdo/a").says(WARNING);
    write("shop/%Dev.a").says("no profile Dev");

    write("shop,production/a").says("no profile production");
    write("application,dve/a").says("no known application has the profile dve");
    write("shop,staging/a").omits("no profile");
    requireApproval("shop,prod/");
    write("shop,test/a").omits("no profile");
    grant("shop-editors", "shop", "editor", "prod");
    write("shop,qa/a").says("no profile qa");
  }

  @Test
  void aTypoThatHasKeysIsStillWarnedOf() {
    String create = "application create cart --no-encryption --prefix=" + prefix;
    admin(create).exits(0);
    write("cart,prdo/a").says("cart has no profile prdo");
    write("cart,prdo/b").says("prdo of cart has keys and no role or instance");
    show("cart", "--profile=prdo").says("the created profiles are prod, dev");
    write("cart,qa/a");
    write("cart,qa/b").omits("profile");
    admin(create + " --profiles=prdo").exits(0);
    write("cart,prdo/c").omits("profile");
  }

  @Test
  void anEarlierTypoIsNotAKnownProfile() {
    admin("application create desk --no-encryption --prefix=" + prefix).exits(0);
    put("desk/mode", "open");
    write("desk,prdo/a");
    write("desk/%dve.a").says("desk has no profile dve");
    write("desk,qa/a");
    write("desk,prd/a").says("desk has no profile prd; the known profiles are prod, dev, qa");
    show("desk", "--profile=dve").says("no profile dve; the known profiles are dev, prod, qa");
    write("application,prdo/a").says("no known application has the profile prdo");
    grant("desk-prdo", "desk", "instance", "prdo");
    show("desk", "--profile=other").says("the known profiles are dev, prdo, prod, qa");
  }

  @Test
  void aTypoInASharedLayerIsNotAKnownProfile() {
    String options = " --no-encryption --prefix=" + prefix;
    admin("application create db" + options).exits(0);
    admin("application create stock --use=db" + options).exits(0);
    put("stock/mode", "open");
    put("db,rpod/a", "1");
    put("db/%dve.a", "1");
    put("application,prdo/a", "1");
    put("application/%deev.a", "1");
    for (String typo : List.of("rpod", "dve", "prdo", "deev")) {
      show("stock", "--profile=" + typo).says("profile " + typo);
    }
    write("stock,rpod/a").says("profile rpod");
    write("stock,prd/a").says("the known profiles are prod, dev").omits("rpod").omits("prdo");
    write("db,prd/a").says("the known profiles are prod, dev").omits("rpod").omits("prdo");
    write("application,prd/a").says("the known profiles are prod, dev").omits("prdo").omits("deev");

    admin("application create db --profiles=rpod" + options).exits(0);
    put("application,eu/a", "1");
    show("stock", "--profile=rpod,eu").omits("warning");
  }

  @Test
  void theHistoryLacksTheSharedProfilesThatDoNotReachTheApplication() {
    admin("config record-history " + prefix).exits(0);
    admin("application create till --no-encryption --prefix=" + prefix).exits(0);
    put("application,qa/unreached", "1");
    put("application,prod/reached", "1");
    admin("config history till --prefix=" + prefix).exits(0).says("reached").omits("unreached");
  }

  @Test
  void aRestartOfNoInstanceWarnsWithoutMentioningAWrite() {
    withNotes(() -> admin("rollout restart --application=shop --profile=prdo --prefix=" + prefix))
        .exits(0)
        .says("nothing was restarted: no running instance reports that it reads " + prefix)
        .omits("the write was");
  }

  @Test
  void aDraftWarnsAndSoDoesPublishingItToNoInstance() {
    store.put(
        "holdfast/instances/shop/2",
        "{\"prefixes\":[\"%sshop,prod/\",\"%<sshop/\"]}".formatted(prefix));
    String options = " --application=shop --prefix=" + prefix + " --set=enabled=false --profile=";
    withNotes(() -> admin("draft create kill" + options + "prdo")).exits(0).says(WARNING);
    admin("draft diff kill").exits(0).says(WARNING);
    withNotes(() -> admin("rollout start kill"))
        .exits(0)
        .says(WARNING, "no running instance reports that it reads " + prefix + "shop,prdo/")
        .omits("; accepted, but");
    admin("draft create right" + options + "prod").exits(0);
    assertEquals("", withNotes(() -> admin("rollout start right")).exits(0).err());
  }

  @Test
  void aUserLearnsOnlyOfProfilesThatTheyMayRead() {
    put("billing,secret/a", "1");
    String viewer = user("vic", "shop", "viewer", "dev");
    grant("vic", "shop", "viewer", "stage");
    admin("role grant-permission vic read " + prefix + "shop,x --prefix").exits(0);
    show("shop", "--profile=xy " + viewer).says("the known profiles are dev, stage\n");
    show("shop", "--profile=prod " + viewer).omits("no profile");
    show("shop", "--profile=prdo " + viewer).omits("no profile");
  }
}
