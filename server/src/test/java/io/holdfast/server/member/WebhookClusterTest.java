package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.WebhookProgress;
import io.holdfast.server.webhook.ScriptedReceiver;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A webhook in a cluster that is upgraded and loses its leader. */
@Tag("unit")
@Tag("slow")
@Timeout(240)
class WebhookClusterTest {
  @Test
  void optionsWaitForTheUpgradeAndTheNextLeaderRetries(@TempDir Path directory) throws Exception {
    try (ScriptedReceiver receiver = new ScriptedReceiver();
        TestCluster cluster = TestCluster.prepare(directory, 31_735)) {
      cluster.startMember(0);
      cluster.startMember(1);
      cluster.startMember(2, Environments.atLevel(FeatureLevel.RESTARTS));
      cluster.awaitJoined();
      URI url = URI.create(receiver.url());
      String hook =
          new Webhook(
                  url,
                  Webhook.newSecret(),
                  "",
                  Webhook.EVENTS,
                  url,
                  List.of("prod"),
                  Optional.empty())
              .encode();
      String key = Webhook.DEFINITIONS + "chat";
      assertEquals(
          EtcdError.UPGRADE_ALL_MEMBERS,
          assertThrows(StoreException.class, () -> cluster.put(0, key, hook)).error());
      cluster.stopMember(2);
      cluster.startMember(2);
      awaitTrue(
          "the upgrade", () -> FeatureLevelTest.level(cluster.member(0)) == FeatureLevel.LATEST);
      int leader = cluster.awaitLeader();

      receiver.respond(body -> body.contains("poison") ? 400 : 204);
      cluster.put(leader, key, hook);
      cluster.put(leader, "config/shop,prod/poison", "1");
      cluster.put(leader, "config/shop,prod/good", "1");
      assertEquals("good", receiver.nextProperty());
      while (WebhookProgress.decode(cluster.get(leader, Webhook.PROGRESS + "chat"))
          .filter(one -> one.subject().equals("config/shop,prod/"))
          .filter(one -> one.failures().waiting().size() == 1)
          .filter(one -> one.revision() > one.failures().waiting().get(0).revision())
          .isEmpty()) {
        Thread.sleep(10);
      }
      cluster.stopMember(leader);
      receiver.respond(body -> 204);
      assertEquals("poison", receiver.nextProperty());
    }
  }
}
