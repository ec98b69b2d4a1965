package io.holdfast.quarkus;

import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;

/** The build-time configuration of the Holdfast extension. */
@ConfigMapping(prefix = "quarkus.holdfast")
@ConfigRoot(phase = ConfigPhase.BUILD_TIME)
public interface HoldfastBuildConfig {
  /** Dev Services, which start a store in dev and test mode. */
  DevServices devservices();

  /** The settings of the store that Dev Services start in dev and test mode. */
  interface DevServices {
    /**
     * Whether a store is started in dev mode when {@code holdfast.config.url} is not set, and in a
     * test that names no store itself.
     */
    @WithDefault("true")
    boolean enabled();
  }
}
