package io.holdfast.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

/** A webhook in a cluster that loses its leader. */
@Tag("unit")
@Tag("slow")
@Timeout(240)
class WebhookClusterTest {
  @Test
  void theNextLeaderRetries(@TempDir Path directory) throws Exception {
    try (ScriptedReceiver receiver = new ScriptedReceiver();
        TestCluster cluster = TestCluster.start(directory, 31_735)) {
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
