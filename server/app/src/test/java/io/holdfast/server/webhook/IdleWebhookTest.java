package io.holdfast.server.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.TestCluster;
import io.holdfast.server.member.replica.PinnedView;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A webhook reads the store only after a write that may concern its application. */
@Tag("unit")
@Tag("slow")
class IdleWebhookTest {
  private final AtomicInteger scansOfShop = new AtomicInteger();
  private final AtomicInteger runs = new AtomicInteger();

  @Test
  void theWritesOfOtherApplicationsAreSkipped(@TempDir Path directory) throws Exception {
    try (SchemaStore store = new SchemaStore(directory);
        ScriptedReceiver receiver = new ScriptedReceiver()) {
      store.member().served().useCases().extensions().add(Notice.Source.class, new Counter());
      set(store, "shop", receiver);
      set(store, "mail", receiver);
      TestCluster.awaitTrue(
          "the first run", () -> store.connection().get(Webhook.PROGRESS + "shop").isPresent());
      awaitWholeRun();

      int before = scansOfShop.get();
      store.put("config/mail/other", "1");
      assertEquals("other", receiver.nextProperty());
      awaitWholeRun();
      assertEquals(before, scansOfShop.get());

      store.put("config/shop/own", "1");
      assertEquals("own", receiver.nextProperty());
      store.put("config/application/common", "1");
      assertEquals("common", receiver.nextProperty());
      assertEquals("common", receiver.nextProperty());
    }
  }

  private void awaitWholeRun() throws Exception {
    int before = runs.get();
    TestCluster.awaitTrue("a run of the dispatcher", () -> runs.get() >= before + 2);
  }

  private static void set(SchemaStore store, String application, ScriptedReceiver receiver) {
    URI url = URI.create(receiver.url());
    store.put(
        Webhook.DEFINITIONS + application,
        new Webhook(
                url,
                Webhook.newSecret(),
                "config/" + application + "/",
                Webhook.EVENTS,
                url,
                List.of(),
                Optional.empty())
            .encode());
  }

  private final class Counter implements Notice.Source {
    @Override
    public void scan(
        PinnedView view,
        long fromRevision,
        Optional<ApplicationKeys> audience,
        Consumer<Notice.Candidate> found) {
      if (audience.orElseThrow().application().equals("shop")) {
        scansOfShop.incrementAndGet();
      }
    }

    @Override
    public Set<ApplicationKeys> ownersSince(PinnedView view, long fromRevision) {
      runs.incrementAndGet();
      return Set.of();
    }
  }
}
