package io.holdfast.scenarios.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The chart under Kubernetes' own controllers, with the user ID that OpenShift would assign. {@link
 * StatefulSetSoak} has all situations, and the kustomize base.
 */
@Tag("process")
@Tag("kubernetes")
@Isolated
class StatefulSetIT {
  @TempDir Path directory;

  @Test
  void theClusterSurvivesItsMaintenance() throws Exception {
    assumeTrue(ControlPlane.isUsable());
    try (ControlPlane plane = ControlPlane.start(directory);
        Installation site = new Installation(plane, Installation.Form.CHART, "shop");
        Situations situations = new Situations(site)) {
      plane.addOpenShiftApi();
      situations.install(Installation.CHECKOUT, "base");
      assertEquals(List.of(), site.pods().findValues("runAsUser"));
      assertEquals(List.of(), site.pods().findValues("fsGroup"));
      assertEquals(
          600, site.statefulSet().at("/spec/template/spec/terminationGracePeriodSeconds").asInt());
      situations.updateWithAMemberDown();
      situations.failedNode();
      situations.lostVolume(0);
      situations.uninstall();
    }
  }
}
