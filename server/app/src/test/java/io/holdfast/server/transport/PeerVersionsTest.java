package io.holdfast.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class PeerVersionsTest {
  private final PeerVersions versions = new PeerVersions(1, () -> "3.7.0");

  private void assertVersions(String ofSecond, String ofThird) {
    assertEquals(Optional.of(ofSecond), versions.of(2));
    assertEquals(Optional.of(ofThird), versions.of(3));
  }

  @Test
  void whoSaysNothingServesWhatEveryReleaseDoes() {
    assertEquals(Optional.empty(), versions.of(2));
    versions.called(2, Optional.of("2=3.7.0,3=3.7.0"));
    versions.called(3, Optional.of("3=3.7.0,2=3.7.0"));
    // It was set back to a release that does not say its version yet.
    versions.called(2, Optional.empty());
    assertVersions("3.6.0", "3.7.0");
  }

  @Test
  void aMembersOwnWordCountsMoreThanAnothersMemory() {
    versions.called(2, Optional.of("2=3.7.0,3=3.5.0,1=3.5.0"));
    assertVersions("3.7.0", "3.5.0");
    versions.called(3, Optional.of("3=3.7.2,2=3.6.0"));
    assertVersions("3.7.0", "3.7.2");
    versions.called(2, Optional.of("2=3.8.0,3=3.6.0"));
    assertVersions("3.8.0", "3.7.2");
  }

  @Test
  void aMemberBelowTheClustersLevelIsTooOldUntilItIsUpgraded() {
    versions.require(FeatureLevel.FLOOR);
    for (String old :
        List.of("3.6.0", "3.7.0+roles+companions", "3.7.0+10+seal+roles+companions")) {
      versions.called(2, Optional.of("2=" + old + ",3=3.6.0"));
      assertTrue(versions.isTooOld(2), old);
    }
    assertEquals(
        "member 2 runs a release below the cluster's feature level 11, and has no rolling"
            + " upgrade: restart all members together with the new release",
        versions.refusal(2));
    assertFalse(versions.isTooOld(3), "only a member's own word counts against it");
    versions.called(2, Optional.of("2=" + FeatureLevel.LATEST.mark("3.7.0")));
    assertFalse(versions.isTooOld(2));
  }

  @Test
  void theLevelIsReportedInTheFormThatOtherReleasesRead() {
    assertEquals("3.7.0+11+seal+roles+companions", FeatureLevel.FLOOR.mark("3.7.0"));
    assertEquals("3.123.0+11+seal+roles+companions", FeatureLevel.FLOOR.mark("3.123.456"));
    assertEquals(FeatureLevel.LATEST, FeatureLevel.ofVersion("3.6.0+99+seal+roles+companions"));
    assertEquals(
        List.of(FeatureLevel.HISTORY, FeatureLevel.SECRETS, FeatureLevel.RESTARTS),
        List.of(FeatureLevel.of(5), FeatureLevel.of(7), FeatureLevel.of(9)));
  }

  @Test
  void whoHasLeftIsForgotten() {
    versions.called(2, Optional.of("2=3.8.0,3=3.8.0"));
    versions.forget(Set.of(2L, 3L));
    assertEquals("1=3.7.0", versions.asText());
  }

  @Test
  void whatIsPassedOnIsUnderstood() {
    versions.called(2, Optional.of("2=3.8.0, , nonsense,x=1"));
    PeerVersions another = new PeerVersions(3, () -> "3.7.0");
    another.called(1, Optional.of(versions.asText()));
    assertEquals(Optional.of("3.7.0"), another.of(1));
    assertEquals(Optional.of("3.8.0"), another.of(2));
  }
}
