package io.holdfast.quarkus;

import io.holdfast.config.internal.TestSources;
import io.holdfast.testing.TestStore;
import io.quarkus.deployment.IsDevServicesSupportedByLaunchMode;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.DevServicesResultBuildItem;
import io.quarkus.deployment.builditem.FeatureBuildItem;
import io.quarkus.deployment.builditem.LaunchModeBuildItem;
import io.quarkus.deployment.dev.devservices.DevServicesConfig;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/** The build steps of the Holdfast extension. */
final class HoldfastProcessor {
  static final String FEATURE = "holdfast";
  private static final String URL = "holdfast.config.url";

  @BuildStep
  FeatureBuildItem feature() {
    return new FeatureBuildItem(FEATURE);
  }

  /** Starts a store in dev and test mode, unless there is one that this mode may use. */
  @BuildStep(onlyIf = {IsDevServicesSupportedByLaunchMode.class, DevServicesConfig.Enabled.class})
  void offerStore(
      HoldfastBuildConfig config,
      LaunchModeBuildItem mode,
      BuildProducer<DevServicesResultBuildItem> services) {
    boolean keptAway = mode.isTest() && !TestSources.allowStoreOf(ConfigProvider.getConfig());
    if (config.devservices().enabled() && (namesNoStore() || keptAway)) {
      services.produce(
          DevServicesResultBuildItem.<DevStore>owned()
              .feature(FEATURE)
              .description("Holdfast configuration store")
              .serviceConfig(FEATURE)
              .startable(DevStore::new)
              .configProvider(Map.of(URL, DevStore::getConnectionInfo))
              .build());
    }
  }

  /**
   * Returns whether the application configures no store URL. The URL of a test store that is still
   * running from before a restart does not count.
   */
  private static boolean namesNoStore() {
    Optional<String> url = ConfigProvider.getConfig().getOptionalValue(URL, String.class);
    return url.isEmpty() || url.equals(TestStore.running().map(TestStore::url));
  }
}
