package io.holdfast.ways.mappings;

import io.holdfast.ways.Topic;
import io.quarkus.arc.Unremovable;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.WithDefault;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.Config;

/** Mappings that are not injected into a field: one for each route, so that none helps another. */
@Named("routes")
@ApplicationScoped
public class Routes implements Topic {
  /** Reached by a setter. */
  @ConfigMapping(prefix = "by-setter")
  public interface BySetter {
    @WithDefault("start")
    String value();
  }

  /** Reached by a {@code Provider}. */
  @ConfigMapping(prefix = "by-provider")
  public interface ByProvider {
    @WithDefault("start")
    String value();
  }

  /** Reached by {@code getConfigMapping}; Quarkus would drop a mapping that is injected nowhere. */
  @Unremovable
  @ConfigMapping(prefix = "by-lookup")
  public interface ByLookup {
    @WithDefault("start")
    String value();
  }

  /** Reached by a constructor. */
  @ConfigMapping(prefix = "by-constructor")
  public interface ByConstructor {
    @WithDefault("start")
    String value();
  }

  /** Keeps the mapping in a final field. */
  @Dependent
  public static class Keeper {
    private final ByConstructor mapping;

    @Inject
    Keeper(ByConstructor mapping) {
      this.mapping = mapping;
    }
  }

  @Inject Provider<ByProvider> provider;
  @Inject Keeper keeper;
  @Inject Config config;

  private volatile BySetter set;

  @Inject
  void setMapping(BySetter mapping) {
    set = mapping;
  }

  @Override
  public String read(String what) {
    return switch (what) {
      case "by-setter" -> set.value();
      case "by-provider" -> provider.get().value();
      case "by-lookup" ->
          config.unwrap(SmallRyeConfig.class).getConfigMapping(ByLookup.class).value();
      case "by-constructor" -> keeper.mapping.value();
      default -> throw new IllegalArgumentException(what);
    };
  }
}
