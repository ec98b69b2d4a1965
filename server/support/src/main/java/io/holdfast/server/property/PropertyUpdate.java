package io.holdfast.server.rest.v1;

import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.PropertySource;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.rest.http.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * Computes the writes to one layer that set, remove or copy effective properties. Each object is
 * used once.
 */
public final class PropertyUpdate {
  private static final long WRITE_BYTES = 400;

  /** The write of one key. Null fields are left out. */
  @Schema(name = "PropertyWrite")
  public record Write(
      String key,
      String property,
      @Schema(enumeration = {"set", "remove", "copy"}) String action,
      boolean secret,
      @Schema(description = "The value to copy.") String value,
      @Schema(description = "The key that it comes from.") String source,
      @Schema(description = "The higher layer that sets the property.") String hiddenBy) {}

  private final PropertiesResponse target;
  private final PropertiesResponse source;
  private final String layer;
  private final Dialect dialect;
  private final Map<String, EffectiveProperty> present = new HashMap<>();
  private final Map<String, Write> writes = new TreeMap<>();

  /**
   * Creates an update that writes to one layer.
   *
   * @param target the current effective properties of the application and profiles to update
   * @param layer the prefix of the layer to write to, one of those that {@code target} lists
   * @param source the effective properties from which copied values are taken
   */
  PropertyUpdate(PropertiesResponse target, String layer, PropertiesResponse source) {
    this.target = target;
    this.layer = layer;
    this.source = source;
    dialect = dialectOf(target);
    target.getPropertiesList().forEach(one -> present.put(dialect.visible(one.getName()), one));
    // Index the properties by their exact names too, overwriting the normalized names above. Spring
    // normally treats node-1-1 and node-11 as one name, but not if both are set.
    target.getPropertiesList().forEach(one -> present.put(one.getName(), one));
  }

  private static Dialect dialectOf(PropertiesResponse table) {
    return table.getDialect().equals(Dialect.SPRING.toString()) ? Dialect.SPRING : Dialect.SMALLRYE;
  }

  /**
   * Returns an identifier that is equal for property names that must be copied together: all
   * elements of one list, such as {@code hosts[0]} and {@code hosts[1]}, or all spellings of one
   * property.
   *
   * @param table only supplies the dialect (Spring or SmallRye), which decides which spellings mean
   *     the same property
   */
  public static String groupOf(String name, PropertiesResponse table) {
    List<ListNames.Element> lists = ListNames.elements(name);
    return dialectOf(table).visible(lists.isEmpty() ? name : lists.get(0).list());
  }

  /**
   * Returns the writes that set and remove properties. A layer overrides a list as a whole, so
   * adding a key for one list element also copies the other elements into the layer.
   */
  List<Write> editing(List<String> set, List<String> removed) {
    set.forEach(name -> add(keyOf(name, pathOf(name)), name, "set", Optional.empty()));
    removed.forEach(this::remove);
    Set<String> edited =
        Stream.concat(set.stream(), removed.stream())
            .map(dialect::visible)
            .collect(Collectors.toSet());
    Map<String, List<EffectiveProperty>> offered = groups(source);
    set.stream()
        .filter(name -> isElement(name) && plainKeys(name).findAny().isEmpty())
        .map(name -> groupOf(name, target))
        .distinct()
        .flatMap(list -> offered.getOrDefault(list, List.of()).stream())
        .filter(one -> isElement(one.getName()) && !edited.contains(dialect.visible(one.getName())))
        .forEach(this::copy);
    return List.copyOf(writes.values());
  }

  /**
   * Returns the writes that copy the named properties from {@code source} into the layer of {@code
   * target} that has the highest precedence.
   */
  public static List<Write> copying(
      PropertiesResponse source, PropertiesResponse target, List<String> names) {
    return new PropertyUpdate(target, target.getLayers(0), source).copying(names);
  }

  /**
   * Returns the writes that give the target the source's values for these names, or remove those
   * that the source lacks.
   */
  List<Write> copying(List<String> names) {
    if (source.getUnreadableLayersCount() > 0) {
      throw new Problem(
          403,
          "permission-denied",
          "The values to copy are not known",
          "You need read permission on " + source.getUnreadableLayers(0) + ".");
    }
    Map<String, List<EffectiveProperty>> before = groups(target);
    Map<String, List<EffectiveProperty>> after = groups(source);
    for (String group : names.stream().map(name -> groupOf(name, target)).distinct().toList()) {
      replace(before.getOrDefault(group, List.of()), after.getOrDefault(group, List.of()));
    }
    return List.copyOf(writes.values());
  }

  private void replace(List<EffectiveProperty> before, List<EffectiveProperty> after) {
    Map<String, List<String>> values = values(after);
    if (values.equals(values(before))) {
      return;
    }
    boolean indexed = after.stream().allMatch(one -> isElement(one.getName()));
    after.forEach(this::copy);
    for (String name : before.stream().map(EffectiveProperty::getName).toList()) {
      if (values.containsKey(dialect.visible(name))) {
        continue;
      }
      for (PropertySource one : sources(name).toList()) {
        // Fail if the property would remain set: deleting keys of this layer removes neither an
        // entry of a document nor a value from another layer.
        if (one.getLayer().equals(layer) ? one.getInDocument() && indexed : after.isEmpty()) {
          throw new Problem(
              409,
              "still-set",
              name + " cannot be copied",
              one.getKey() + " would still set it. Remove it there first.");
        }
      }
      remove(name);
    }
  }

  private void copy(EffectiveProperty original) {
    String name = original.getName();
    add(keyOf(name, original.getPath()), name, "copy", Optional.of(original));
  }

  private void remove(String name) {
    plainKeys(name).forEach(key -> add(key, name, "remove", Optional.empty()));
  }

  private void add(String key, String name, String action, Optional<EffectiveProperty> original) {
    WorkMeter.hold(WRITE_BYTES + key.length());
    List<String> higher = target.getLayersList().subList(0, target.getLayersList().indexOf(layer));
    Optional<PropertySource> from = original.map(EffectiveProperty::getSource);
    Write write =
        new Write(
            key,
            name,
            action,
            Stream.concat(find(name), original.stream()).anyMatch(EffectiveProperty::getSecret),
            from.map(PropertySource::getValue).orElse(null),
            from.map(PropertySource::getKey).orElse(null),
            sources(name)
                .map(PropertySource::getLayer)
                .filter(higher::contains)
                .findFirst()
                .orElse(null));
    Write other = writes.put(key, write);
    if (other != null
        && (original.isEmpty() ? !other.equals(write) : !write.value.equals(other.value))) {
      throw Problem.badRequest("invalid-body", "Two edits change " + key + ". Leave one out.");
    }
  }

  /**
   * Returns the store key to write for a property. That is the key that already sets the property
   * in the layer being updated, if there is one. Otherwise it is the layer's prefix followed by
   * {@code path}, such as {@code config/shop/} and {@code db/host}.
   */
  private String keyOf(String name, String path) {
    return plainKeys(name).findFirst().orElse(layer + path);
  }

  /**
   * Converts a property name to the part of a key that follows the layer's prefix: {@code db.host}
   * gives {@code db/host}. A name that contains a slash and is not an existing property is taken to
   * be such a path already, and is returned unchanged.
   */
  private String pathOf(String name) {
    boolean isPath = name.contains("/") && find(name).findAny().isEmpty();
    return isPath ? name : PropertyName.toPath(name, true).orElse(name);
  }

  /**
   * Returns the layer's keys that set a property as a plain value, highest precedence first. Keys
   * that hold a whole document, such as a YAML file, are left out.
   */
  private Stream<String> plainKeys(String name) {
    return sources(name)
        .filter(one -> one.getLayer().equals(layer) && !one.getInDocument())
        .map(PropertySource::getKey);
  }

  private Stream<PropertySource> sources(String name) {
    return find(name)
        .flatMap(one -> Stream.concat(Stream.of(one.getSource()), one.getHiddenList().stream()))
        .filter(one -> !one.getKey().isEmpty());
  }

  private Stream<EffectiveProperty> find(String name) {
    return Stream.ofNullable(present.getOrDefault(name, present.get(dialect.visible(name))));
  }

  private Map<String, List<EffectiveProperty>> groups(PropertiesResponse table) {
    return table.getPropertiesList().stream()
        .filter(EffectiveProperty::hasSource)
        .collect(Collectors.groupingBy(one -> groupOf(one.getName(), target)));
  }

  private Map<String, List<String>> values(List<EffectiveProperty> group) {
    return group.stream()
        .collect(
            Collectors.groupingBy(
                one -> dialect.visible(one.getName()),
                Collectors.mapping(one -> one.getSource().getValue(), Collectors.toList())));
  }

  private static boolean isElement(String name) {
    return !ListNames.elements(name).isEmpty();
  }
}
