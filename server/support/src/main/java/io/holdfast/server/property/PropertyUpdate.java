package io.holdfast.server.property;

import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.PropertySource;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.WorkMeter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the writes to one layer that set, remove or copy effective properties. Each object is
 * used once.
 */
public final class PropertyUpdate {
  private static final long WRITE_BYTES = 400;

  private static final String TEXT = "text/plain; charset=utf-8";

  /**
   * The write of one key.
   *
   * @param action {@code set}, {@code remove} or {@code copy}
   * @param value the value to copy, or null
   * @param source the key that it comes from, or null
   * @param hiddenBy the higher layer that sets the property, or null
   */
  public record Write(
      String key,
      String property,
      String action,
      boolean secret,
      String value,
      String source,
      String hiddenBy) {}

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
  public PropertyUpdate(PropertiesResponse target, String layer, PropertiesResponse source) {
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
   * Returns the property that a user means by a name in any spelling, or by the path of a key, such
   * as {@code db/host}. For the name of a list, returns its elements in their order.
   */
  public static List<EffectiveProperty> named(String name, PropertiesResponse table) {
    PropertyUpdate index = new PropertyUpdate(table, table.getLayers(0), table);
    return Stream.concat(Stream.of(name), PropertyName.of(name).stream())
        .map(index::withElements)
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private List<EffectiveProperty> withElements(String name) {
    String start = dialect.visible(name) + "[";
    List<EffectiveProperty> elements =
        target.getPropertiesList().stream()
            .filter(one -> one.hasSource() && isElement(one.getName()))
            .filter(one -> dialect.visible(one.getName()).startsWith(start))
            // A shorter index comes first, so that [10] follows [9].
            .sorted(
                Comparator.comparingInt(
                    one -> dialect.visible(one.getName()).indexOf(']', start.length())))
            .toList();
    return Stream.concat(find(name), elements.stream()).toList();
  }

  /**
   * Returns the content type with which applications read a text as it is meant. The key keeps its
   * {@code present} type, unless they would then expand a literal value or drop a final line break.
   */
  public static Optional<String> contentType(
      String text, boolean literal, Optional<String> present) {
    if (literal && Literals.isExpanded(text)) {
      return Optional.of(StoredValue.LITERAL);
    } else if (text.startsWith("\ufeff") || text.endsWith("\n") || text.endsWith("\r")) {
      return Optional.of(StoredValue.VERBATIM);
    }
    return present.map(
        type -> type.equals(StoredValue.LITERAL) && Literals.isExpanded(text) ? TEXT : type);
  }

  /**
   * Returns the writes that set and remove properties. A layer overrides a list as a whole, so
   * adding a key for one list element also copies the other elements into the layer.
   */
  public List<Write> editing(List<String> set, List<String> removed) {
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
  public List<Write> copying(List<String> names) {
    if (source.getUnreadableLayersCount() > 0) {
      throw new RefusedUpdate(
          RefusedUpdate.Reason.UNREADABLE_SOURCE,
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
    Map<String, List<Text>> values = values(after);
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
          throw new RefusedUpdate(
              RefusedUpdate.Reason.STILL_SET,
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
      throw new RefusedUpdate(
          RefusedUpdate.Reason.CONTRADICTORY,
          "The edits contradict each other",
          "Two edits change " + key + ". Leave one out.");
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

  /** A literal differs from the reference that has the same characters. */
  private record Text(String value, boolean literal) {
    static Text of(EffectiveProperty property) {
      return new Text(property.getSource().getValue(), property.getSource().getLiteral());
    }
  }

  private Map<String, List<Text>> values(List<EffectiveProperty> group) {
    return group.stream()
        .collect(
            Collectors.groupingBy(
                one -> dialect.visible(one.getName()),
                Collectors.mapping(Text::of, Collectors.toList())));
  }

  private static boolean isElement(String name) {
    return !ListNames.elements(name).isEmpty();
  }
}
