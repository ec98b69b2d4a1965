package io.holdfast.config.internal.mapping;

import io.holdfast.config.internal.evidence.MemberCalls;
import io.holdfast.config.internal.evidence.Site;
import io.holdfast.config.internal.framework.SmallRyeMappings;
import io.holdfast.config.internal.schema.RuntimeMappings;
import io.smallrye.config.SmallRyeConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Puts the facades of the application's mappings into a Config, from which every container takes
 * the objects that it injects. Loaded only where SmallRye Config is present.
 */
public final class LiveMappings {
  private LiveMappings() {}

  /** A Config's objects of one mapping interface, by prefix. */
  private static final class Facades extends HashMap<String, Object> {
    private static final long serialVersionUID = 1;

    private final transient Map<String, LiveMapping> live = new HashMap<>();

    /** Called for each injection. */
    @Override
    public Object get(Object prefix) {
      MemberCalls.injected();
      return super.get(prefix);
    }
  }

  /**
   * Returns whether a type is a mapping that gets a facade. A native image cannot define the class,
   * and Quarkus may inject a {@code @StaticInitSafe} mapping from an earlier Config.
   */
  public static boolean canBeLive(Class<?> type) {
    return type.isInterface()
        && System.getProperty("org.graalvm.nativeimage.imagecode") == null
        && !Site.isFramework(type)
        && !RuntimeMappings.isOfQuarkus(type)
        && Stream.of(type.getAnnotations())
            .noneMatch(one -> one.annotationType().getSimpleName().equals("StaticInitSafe"))
        && FacadeClass.supports(type);
  }

  /** Makes the Config return facades. Must be called before any of its mappings is injected. */
  public static void install(Config config, MappingStores stores) {
    if (config instanceof SmallRyeConfig smallRye) {
      SmallRyeMappings.of(smallRye).ifPresent(mappings -> install(mappings, stores));
    }
  }

  private static void install(SmallRyeMappings mappings, MappingStores stores) {
    Map<Class<?>, Facades> found = new HashMap<>();
    mappings.forEach(
        (type, prefix) -> {
          if (canBeLive(type) && !(mappings.registry().get(type) instanceof Facades)) {
            Object plain = mappings.registry().get(type).get(prefix);
            FacadeClass.of(type)
                .map(
                    one ->
                        new LiveMapping(
                            one, prefix, plain, () -> mappings.make(type, prefix).value(), stores))
                .ifPresent(
                    live -> {
                      Facades facades = found.computeIfAbsent(type, first -> new Facades());
                      facades.put(prefix, live.facade());
                      facades.live.put(prefix, live);
                    });
          }
        });
    found.forEach(mappings.registry()::put);
  }

  /** Returns a Config's live mapping of this type and prefix, if it has one. */
  public static Optional<LiveMapping> find(
      SmallRyeMappings mappings, Class<?> type, String prefix) {
    return mappings.registry().get(type) instanceof Facades facades
        ? Optional.ofNullable(facades.live.get(prefix))
        : Optional.empty();
  }
}
