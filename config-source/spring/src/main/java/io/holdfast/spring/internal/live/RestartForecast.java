package io.holdfast.spring.internal.live;

import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.formats.keys.SpringNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.core.env.MapPropertySource;

/**
 * Finds the properties that would need a restart if they changed, because startup code has looked
 * them up or has read them from a properties bean. The schema has the others that beans declare.
 */
final class RestartForecast {
  private static final Pattern OF_BOOT = Pattern.compile("(spring|server|management|logging)\\..*");

  private RestartForecast() {}

  /** Takes the {@link Target#keptNames} of all targets as {@code ofBeans}. */
  static Set<String> names(Sources sources, ListedProperties listed, Set<String> ofBeans) {
    StorePropertySource store = sources.store();
    Set<String> names = new HashSet<>(store.lookups.namesAtStartup());
    sources.environment().getPropertySources().stream()
        .filter(MapPropertySource.class::isInstance)
        .forEach(file -> names.addAll(List.of(((MapPropertySource) file).getPropertyNames())));
    // Boot looks up hundreds of its settings, which would displace the application's own.
    names.removeIf(OF_BOOT.asMatchPredicate());
    names.addAll(store.current().snapshot.listedNames());
    names.addAll(ofBeans);
    names.removeIf(
        name ->
            Values.isReserved(name)
                || !listed.needsRestart(name, isKept(store, name) || isUnder(name, ofBeans))
                || sources.overriding(name, store).isPresent());
    return names;
  }

  private static boolean isUnder(String name, Set<String> prefixes) {
    String uniform = SpringNames.uniform(name);
    return prefixes.stream().anyMatch(prefix -> SpringNames.isUnder(uniform, prefix));
  }

  private static boolean isKept(StorePropertySource store, String name) {
    return store.lookups.atStartup(SpringNames.uniform(name)).stream()
        .anyMatch(StartupRead::certain);
  }
}
