package io.holdfast.server.simulation.feature;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates keys of the application {@code shop}, which uses the shared layer {@code kafka}, and
 * resolves them for its profile {@code prod} without the product's code. A reference points only to
 * a later name, so none is circular.
 */
final class LayerModel {
  static final String PROD = "config/shop,prod/";
  static final String BASE = "config/shop/";
  static final String DEV = "config/shop,dev/";
  static final String NAMED_PROD = "config/kafka,prod/";
  static final String NAMED = "config/kafka/";
  static final String SHARED_PROD = "config/application,prod/";
  static final String SHARED = "config/application/";

  /** The strongest first. */
  static final List<String> LAYERS = List.of(PROD, BASE, NAMED_PROD, NAMED, SHARED_PROD, SHARED);

  /** A key with this ending stands for the lease of the key without it. */
  static final String LEASE = "#lease";

  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
  private static final String DOCUMENT = "application.properties";
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{(\\w)}");

  private LayerModel() {}

  /** A put, or without a value a delete. */
  static Map.Entry<String, Optional<String>> anyChange(SplittableRandom random, String layer) {
    int name = random.nextInt(NAMES.size() + 1);
    if (random.nextInt(3) == 0) {
      return Map.entry(
          layer + (name < NAMES.size() ? NAMES.get(name) : DOCUMENT), Optional.empty());
    }
    if (name < NAMES.size()) {
      return Map.entry(layer + NAMES.get(name), Optional.of(anyValue(random, name)));
    }
    String entries =
        random
            .ints(2, 0, NAMES.size())
            .distinct()
            .mapToObj(one -> NAMES.get(one) + "=" + anyValue(random, one))
            .collect(Collectors.joining("\n"));
    return Map.entry(layer + DOCUMENT, Optional.of(entries));
  }

  private static String anyValue(SplittableRandom random, int name) {
    return name + 1 < NAMES.size() && random.nextBoolean()
        ? "x${" + NAMES.get(random.nextInt(name + 1, NAMES.size())) + "}"
        : Integer.toString(random.nextInt(4));
  }

  static Map<String, String> with(Map<String, String> keys, Map<String, Optional<String>> changes) {
    Map<String, String> next = new HashMap<>(keys);
    changes.forEach((key, value) -> next.compute(key, (same, former) -> value.orElse(null)));
    changes.forEach(
        (key, value) ->
            next.computeIfPresent(
                key + LEASE, (same, lease) -> value.map(any -> lease).orElse(null)));
    return next;
  }

  /** The properties that the changes alter in prod, each as a plan shows it. */
  static Map<String, String> effect(
      Map<String, String> keys, Map<String, Optional<String>> changes) {
    Map<String, String> before = resolve(keys);
    Map<String, String> after = resolve(with(keys, changes));
    Map<String, String> effect = new TreeMap<>();
    for (String name : NAMES) {
      String from = describe(before, name);
      String to = describe(after, name);
      if (!from.equals(to)) {
        effect.put(name, from + " -> " + to);
      }
    }
    return effect;
  }

  private static Map<String, String> resolve(Map<String, String> keys) {
    Map<String, String> properties = new HashMap<>();
    for (String layer : LAYERS) {
      for (String name : NAMES) {
        add(properties, name, keys.get(layer + name), keys.containsKey(layer + name + LEASE));
      }
      boolean leased = keys.containsKey(layer + DOCUMENT + LEASE);
      keys.getOrDefault(layer + DOCUMENT, "")
          .lines()
          .forEach(line -> add(properties, line.substring(0, 1), line.substring(2), leased));
    }
    return properties;
  }

  private static void add(Map<String, String> properties, String name, String raw, boolean leased) {
    if (raw != null && properties.putIfAbsent(name, raw) == null && leased) {
      properties.put(name + LEASE, "");
    }
  }

  /** The values that prod reads from all its layers, as they are written. */
  static Map<String, String> values(Map<String, String> keys) {
    return Maps.filterKeys(resolve(keys), NAMES::contains);
  }

  private static String describe(Map<String, String> properties, String name) {
    String raw = properties.get(name);
    return raw == null
        ? "absent"
        : raw + " [" + expand(properties, raw) + "]" + (isLeased(properties, name) ? LEASE : "");
  }

  private static boolean isLeased(Map<String, String> properties, String name) {
    return properties.containsKey(name + LEASE)
        || REFERENCE
            .matcher(properties.getOrDefault(name, ""))
            .results()
            .anyMatch(reference -> isLeased(properties, reference.group(1)));
  }

  private static String expand(Map<String, String> properties, String raw) {
    return REFERENCE
        .matcher(raw)
        .replaceAll(
            reference -> {
              String value = properties.get(reference.group(1));
              return Matcher.quoteReplacement(
                  value == null ? reference.group() : expand(properties, value));
            });
  }
}
