package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static io.holdfast.server.configuration.change.Teams.draft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rule protects properties, however a key or a document spells them. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ProtectedPropertiesTest {
  private static final String REQUIRED = "approval required";
  private static final String TYPE = "\0content-type";

  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts root;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    root = teams.root().rollouts();
    Stream.of("config/a/mail/", "config/b,prod/", "acme/apps/c/mail/smtp/", "config/d/")
        .forEach(teams::protect);
    Stream.of("config/u/größe/", "config/u/日本/").forEach(teams::protect);
  }

  @AfterAll
  static void stop() throws IOException {
    teams.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      true  | config/a/mail.host               | x
      true  | config/a/Mail.host               | x
      true  | config/a/null.yaml               | mail: {host: ~}
      true  | acme/apps/c/Mail/one.yaml        | SMTP: {port: 1}
      true  | config/a,prod/mail/host          | x
      true  | config/a//mail//host             | x
      true  | config/a/%prod.mail.host         | x
      true  | config/a/%x,y/%z.mail/host       | x
      true  | config/a/mail[0]                 | x
      true  | config/a/mail                    | x
      true  | config/a/"mail".host             | x
      true  | config/a/MAIL_HOST               | x
      true  | config/a/_PROD_MAIL_HOST         | x
      true  | config/a/one.YML                 | mail: {host: x}
      true  | config/a,dev/one.json            | {"%dev": {"mail": {"host": 1}}}
      true  | config/a/%dev/one.properties     | mail.host=x
      true  | config/b/limit                   | x
      true  | config/b/all.yaml                | limit: 1
      true  | config/b/log.console.json        | true
      true  | config/b/%prod.limit             | x
      true  | config/b/%dev,prod.limit         | x
      true  | config/b,eu/%prod/limit          | x
      true  | config/b/_PROD_LIMIT             | x
      true  | config/b/application-prod.yaml   | limit: 1
      true  | config/b/db/one.properties       | %prod.limit=1
      true  | config/b/one.yaml                | {spring.profiles: prod & eu, limit: 1}
      true  | config/b/two.yaml                | {spring.profiles: "!dev", limit: 1}
      true  | acme/apps/c,prod/mail.smtp.port  | x
      true  | acme/apps/c/mail/one.yaml        | smtp: {port: 1}
      true  | config/a/_/mail/host             | x
      true  | config/a/mail\u200b/host         | x
      true  | config/a/ma\u0130l/host          | x
      true  | config/a/日本/mail/host           | x
      true  | config/a/ma\\/il/host            | x
      true  | config/a/[]mail[.host            | x
      true  | config/a/%prod/\u00a0/mail/host  | x
      true  | config/a/_/one.yaml              | mail: {host: x}
      true  | config/a/one.properties          | ma/il.host=x
      true  | config/a/one.json                | {"*": {"mail\u00ad": {"host": 1}}}
      true  | config/b,eu/"%prod".limit        | x
      true  | config/u/größe\u200b/x           | x
      true  | config/u/gre/x                   | x
      true  | config/u/日本/x                   | x
      true  | acme/apps/c/mail[smtp.port]      | x
      true  | acme/apps/c/mail/[s/one.yaml     | mtp: 1
      false | config/u/中国/x                   | x
      false | config/u/limit                   | x
      false | config/a/mailbox                 | x
      false | config/a/mail-host               | x
      false | config/a/old/mail.host           | x
      false | config/a/free.yaml               | pool: {mail: 1}
      false | config/a/old/free.yaml           | mail: {host: 1}
      false | config/a/invalid.json            | {
      false | config/b/%dev.limit              | x
      false | config/b,dev/limit               | x
      false | config/b,production/limit        | x
      false | config/b/application-dev.yaml    | limit: 1
      false | config/b/free.yaml               | {spring.profiles: "!prod", limit: 1}
      true  | config/application/mail.host     | x
      false | config/d.v2/limit                | x
      false | acme/apps/c/mail.from            | x
      """)
  void putsAndDraftsFollowTheProperty(boolean covered, String key, String value) {
    String target = key.substring(0, key.indexOf('/') + 1);
    Draft draft = new Draft("spelled", target, "", List.of(KeyChange.put(key, value)), true);
    assertEquals(covered, root.create(draft).draft().needsApproval());
    if (covered) {
      assertRefused(REQUIRED, () -> teams.as("root").put(key, value));
    } else {
      long revision = teams.as("root").put(key, value).revision();
      assertEquals(revision, teams.as("root").get(key).orElseThrow().modRevision());
    }
  }

  @Test
  void aDocumentMayChangeOnlyItsOtherEntries() {
    Connection own = teams.as("root");
    String key = "config/e/application.properties";
    own.put(key, "mail.host=a\npool=1");
    own.put("config/e/free/x", "1");
    teams.protect("config/e/mail/");
    PutRequest other = PutRequest.of(key, "pool=2\nmail.host=a");
    assertEquals(
        "mail.host=a\npool=1",
        own.put(other.withPrevious()).previous().orElseThrow().value().asUtf8());
    long revision = own.txn(TxnRequest.of(other)).revision();
    assertEquals(revision, own.get(key).orElseThrow().modRevision());
    assertFalse(
        own.txn(new TxnRequest(List.of(Compare.missing(other.key())), List.of(other), List.of()))
            .succeeded());
    own.delete(DeleteRequest.of(KeyRange.prefix("config/e/free/")));

    assertRefused(REQUIRED, () -> own.put(key, "mail.host=b\npool=2"));
    assertRefused(REQUIRED, () -> own.put(key, "pool=2"));
    assertRefused(REQUIRED, () -> own.put(key, "spring.profiles=dev\nmail.host=a"));
    assertRefused(REQUIRED, () -> own.put(other.withLease(7)));
    assertRefused(
        REQUIRED, () -> own.txn(typed(other, "text/plain; charset=utf-8; verbatim=true")));
    assertRefused(REQUIRED, () -> own.delete(key));
    assertRefused(REQUIRED, () -> own.delete(DeleteRequest.of(KeyRange.prefix("config/e/app"))));

    // The later document wins, so storing the first one again would undo this.
    teams.inEmergency().put("config/e/later.properties", "mail.host=b");
    assertRefused(REQUIRED, () -> own.put(other));
  }

  @Test
  void aRuleOnAProfileCoversWhatTheProfileInherits() {
    Connection own = teams.as("root");
    own.put("config/h/mail/from", "a");
    own.put("config/h,prod/mail/host", "prod");
    own.put("config/h,prod/application.properties", "mail.port=1\n%eu.mail.user=a");
    teams.protect("config/h,prod/mail/");
    assertRefused(REQUIRED, () -> own.put("config/h/mail.from", "b"));
    assertRefused(REQUIRED, () -> own.put("config/h/MAIL_FROM", "b"));
    assertRefused(REQUIRED, () -> own.put("config/h/mail.user", "b"));
    assertRefused(REQUIRED, () -> own.put("config/h/a.yaml", "mail: {from: b}"));
    assertRefused(REQUIRED, () -> own.delete("config/h/mail/from"));
    assertRefused(REQUIRED, () -> own.delete(DeleteRequest.of(KeyRange.prefix("config/h/"))));

    // The profile overrides these, or the rule does not name them.
    own.put("config/h/mail.host", "b");
    own.put("config/h/a.yaml", "{mail: {host: c, port: 2}, pool: 1}");
    own.put("config/h/pool", "2");

    // Instances run a draft for a while, and the override could be deleted meanwhile.
    assertTrue(root.create(draft("overridden", "config/h/mail.host", "d")).draft().needsApproval());
    assertRefused("config/h,prod/mail/", () -> root.start("overridden", Teams.WAITING));

    // What a document overrides is part of its value.
    teams.add("base", "config/h/");
    teams.as("base").put("config/h/mail.host", "c");
    assertRefused(REQUIRED, () -> teams.as("base").put("config/h/mail.port", "3"));
  }

  private static TxnRequest typed(PutRequest put, String type) {
    return TxnRequest.of(put, PutRequest.of(put.key().asUtf8() + TYPE, type));
  }

  @Test
  void aContentTypeMakesADocument() {
    teams.protect("config/f/mail/smtp/");
    teams.add("typist", "config/f/");
    Connection own = teams.as("typist");
    String key = "config/f/mail";
    PutRequest put = PutRequest.of(key, "smtp: {port: 1}");
    PutRequest type = PutRequest.of(key + TYPE, "application/yaml");
    own.put(put);
    assertRefused(REQUIRED, () -> own.txn(TxnRequest.of(put, type)));
    assertRefused(REQUIRED, () -> own.txn(TxnRequest.of(put, TxnRequest.of(type))));
    assertRefused(
        REQUIRED, () -> own.txn(TxnRequest.of(PutRequest.of(key, "").keepingValue(), type)));
    teams.inEmergency().txn(TxnRequest.of(put, type));
    own.txn(TxnRequest.of(put, type));
    assertRefused(REQUIRED, () -> own.put(put));
    assertRefused(REQUIRED, () -> own.put(type));
    assertRefused(REQUIRED, () -> own.delete(type.key()));
  }

  @Test
  void aWriterCannotGuessADocumentThatTheyMayNotRead() {
    String key = "config/g/application.properties";
    teams.as("root").put(key, "mail.token=right");
    teams.protect("config/g/mail/");
    teams.add("blind");
    teams.root().roles().grantPermission("blind", Permission.write(KeyRange.prefix("config/g/")));
    assertRefused(REQUIRED, () -> teams.as("blind").put(key, "mail.token=wrong"));
    assertRefused(REQUIRED, () -> teams.as("blind").put(key, "mail.token=right"));
    teams.as("blind").put("config/g/pool", "1");
  }

  @ParameterizedTest
  @CsvSource({
    "deleted, was deleted or has a new password",
    "recreated, was deleted or has a new password",
    "demoted, lacks the role demoted-reviewers",
    "restricted, lacks read or write permission"
  })
  void anApprovalEndsWithItsApproversPermissions(String user, String reason) {
    String layer = "config/" + user + "/";
    String role = user + "-reviewers";
    Administration all = teams.root();
    Rollouts approver = teams.add(user, layer);
    all.roles().add(role);
    all.users().grantRole(user, role);
    root.requireApproval(new ApprovalRule(layer, Optional.of(role)));
    root.create(draft(user, layer + "a", "1"));
    Reviewing.approve(approver, user);
    all.roles().add(user + "-unrelated");
    assertFalse(root.get(user).orElseThrow().draft().needsApproval());
    switch (user) {
      case "demoted" -> all.users().revokeRole(user, role);
      case "restricted" -> all.roles().revokePermission(user, KeyRange.prefix(layer));
      default -> all.users().delete(user);
    }
    if (user.equals("recreated")) {
      all.users().add(user, user.toCharArray());
      all.users().grantRole(user, user);
      all.users().grantRole(user, role);
    }
    assertRefused("no longer counts", () -> root.start(user, Plan.AT_ONCE));
    assertRefused(reason, () -> root.start(user, Plan.AT_ONCE));
    assertTrue(root.get(user).orElseThrow().draft().needsApproval());
    assertEquals(Optional.empty(), root.get(user).orElseThrow().draft().approver());
    assertEquals(Optional.empty(), root.list(layer).get(0).draft().approver());
  }
}
