package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The list of stages that a user writes. */
@Tag("unit")
class StageTest {
  @Test
  void eachStageMayHaveItsOwnBakeTime() {
    assertEquals(
        List.of(new Stage("1", 7), new Stage("zone=a+tier=web", 90_000), new Stage("100%", 0)),
        Stage.parse("1, zone=a+tier=web@1m30s,100%@0s", 7));
  }

  @Test
  void aPercentageIsRoundedUp() {
    assertEquals(1, new Stage("10%", 0).limit(5));
    assertEquals(5, new Stage("50%", 0).limit(10));
    assertEquals(6, new Stage("51%", 0).limit(10));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0",
        "0%",
        "101%",
        "1,,2",
        "1;2",
        "5,2",
        "50%,1,10%",
        "zone",
        "zone=",
        "a=b+",
        "1@",
        "1@5",
        "1@8d",
        "1@99999999999999d",
        "12.5%",
        "99999999999"
      })
  void anythingElseIsRefused(String stages) {
    assertEquals(
        EtcdError.INVALID_ROLLOUT,
        assertThrows(StoreException.class, () -> Stage.parse(stages, 0)).error());
  }
}
