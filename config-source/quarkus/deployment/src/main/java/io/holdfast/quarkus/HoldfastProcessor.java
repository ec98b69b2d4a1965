package io.holdfast.quarkus;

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

  /** Starts a store in dev and test mode if the application configures none. */
  @BuildStep(onlyIf = {IsDevServicesSupportedByLaunchMode.class, DevServicesConfig.Enabled.class})
  void offerStore(
      HoldfastBuildConfig config,
      LaunchModeBuildItem mode,
      BuildProducer<DevServicesResultBuildItem> services) {
    if (config.devservices().enabled() && (namesNoStore() || (mode.isTest() && keepsTestsAway()))) {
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

  private static boolean keepsTestsAway() {
    return ConfigProvider.getConfig()
        .getOptionalValue("holdfast.config.in-tests", String.class)
        .filter(value -> value.strip().equalsIgnoreCase("disabled"))
        .isPresent();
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
