package io.holdfast.server.configuration.change.usecase;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Extensions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
@Timeout(120)
class RolloutDeletionTest {
  private static final KeyRange RULES = KeyRange.prefix(RolloutKeys.APPROVAL);

  private int rulesRead;

  @Test
  void theRulesOfOtherApplicationsAreNotRead(@TempDir Path directory) throws Exception {
    try (SchemaStore store = new SchemaStore(directory);
        Connection root = signIn(store)) {
      Administration admin = Administration.of(root);
      for (int number = 0; number < 20; number++) {
        String role = "approvers" + number;
        admin.roles().add(role);
        admin
            .rollouts()
            .requireApproval(new ApprovalRule("config/app" + number + "/", Optional.of(role)));
      }
      Extensions parts = store.member().served().useCases().extensions();
      ApplicationKeys application = new ApplicationKeys("config/", "app1");
      ApplicationDeletion plan =
          await(
              parts
                  .get(ClientWork.class)
                  .run(
                      Caller.CLUSTER,
                      () -> false,
                      view -> {
                        ApplicationDeletion deletion =
                            new ApplicationDeletion(counting(view), Caller.CLUSTER, application);
                        parts.get(RolloutUseCases.class).deletion().addTo(deletion);
                        return deletion;
                      }));
      assertEquals(List.of("approval rule config/app1/"), plan.descriptions());
      assertTrue(plan.keepsRole("approvers2") && !plan.keepsRole("approvers1"));
      assertTrue(rulesRead <= 1, () -> rulesRead + " rules were read");
    }
  }

  private static Connection signIn(SchemaStore store) {
    Administration admin = Administration.of(store.connection());
    admin.users().add("root", "root".toCharArray());
    admin.roles().add("root");
    admin.users().grantRole("root", "root");
    admin.users().enableAuthentication();
    return store.connect("root", "");
  }

  private StoreView counting(StoreView stored) {
    return new StoreView() {
      @Override
      public long revision() {
        return stored.revision();
      }

      @Override
      public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
        Consumer<KeyValue> counter = pair -> rulesRead += RULES.contains(pair.key()) ? 1 : 0;
        stored.forEach(range, withValues, counter.andThen(visitor));
      }
    };
  }
}
