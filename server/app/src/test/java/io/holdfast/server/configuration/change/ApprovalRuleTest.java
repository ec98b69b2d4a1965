package io.holdfast.server.configuration.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.configuration.change.ApprovalRule.Policy;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ApprovalRuleTest {
  private static final String PREFIX = "config/shop,prod/";

  private record StoreWithPolicy(long revision, String json) implements StoreView {
    @Override
    public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
      byte[] key = RolloutKeys.approval(PREFIX + Policy.SUFFIX).bytes();
      if (range.contains(key)) {
        visitor.accept(new KeyValue(key, 1, 1, 1, json.getBytes(StandardCharsets.UTF_8), 0));
      }
    }
  }

  @Test
  void anUnreadablePolicyWeakensNoRule() {
    RolloutReader reader = new RolloutReader(new StoreWithPolicy(1, "{\"approvers\":"));

    assertEquals(
        new Policy(10, Policy.CANARY.stages()), ApprovalRule.read(reader, PREFIX, "").policy());
  }
}
