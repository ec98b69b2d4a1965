package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Types;
import io.holdfast.config.internal.framework.SmallRyeVersions;
import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.ConfigMappingInterface;
import io.smallrye.config.ConfigMappingInterface.LeafProperty;
import io.smallrye.config.ConfigMappingInterface.MapProperty;
import io.smallrye.config.ConfigMappingInterface.PrimitiveProperty;
import io.smallrye.config.ConfigMappingInterface.Property;
import io.smallrye.config.WithName;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the properties of a {@code @ConfigMapping}. Loaded only where SmallRye is present. */
final class MappingDeclarations {
  private static final String SECRET = "io.smallrye.config.Secret";
  private static final Pattern GETTER = Pattern.compile("(?:get|is)(.)(.*)");

  private final List<Declaration> found = new ArrayList<>();
  private boolean allPublic = true;

  /**
   * Whether the config mapping belongs to the runtime, such as Quarkus, rather than to the
   * application. This matters for maps with {@code @WithUnnamedKey} or {@code @WithKeys}, where a
   * segment of a property name may be either a map key or a fixed name. The store can tell them
   * apart only for the runtime's settings, so such maps of the application are left unchecked.
   */
  private final boolean ofRuntime;

  private MappingDeclarations(boolean ofRuntime) {
    this.ofRuntime = ofRuntime;
  }

  /**
   * Returns the properties of a config mapping of the runtime, such as Quarkus. Includes the map
   * entries that {@code @WithUnnamedKey} and {@code @WithKeys} define.
   */
  static List<Declaration> ofRuntime(Usage.Group mapping) {
    return walk(mapping, false, true).found;
  }

  static List<Declaration> of(Usage.Group mapping) {
    MappingDeclarations all = walk(mapping, mapping.validated(), false);
    // SmallRye's validator skips a mapping that has a non-public interface.
    return all.allPublic ? all.found : walk(mapping, false, false).found;
  }

  private static MappingDeclarations walk(
      Usage.Group mapping, boolean validated, boolean ofRuntime) {
    MappingDeclarations all = new MappingDeclarations(ofRuntime);
    all.addMembers(
        SmallRyeVersions.describe(mapping.type()),
        PropertyPath.of(mapping.prefix(), mapping).with(Flag.VALIDATED, validated),
        ConfigMapping.NamingStrategy.KEBAB_CASE::apply);
    return all;
  }

  /** Returns the value of {@code @WithName} on a field of a {@code @ConfigProperties} class. */
  static Optional<String> nameOf(Field field) {
    return Optional.ofNullable(field.getAnnotation(WithName.class)).map(WithName::value);
  }

  private void addMembers(
      ConfigMappingInterface group, PropertyPath place, UnaryOperator<String> outer) {
    ConfigMapping own = group.getInterfaceType().getAnnotation(ConfigMapping.class);
    UnaryOperator<String> naming = own == null ? outer : naming(own);
    for (Property member : group.getProperties()) {
      allPublic &= Modifier.isPublic(member.getMethod().getDeclaringClass().getModifiers());
      Property property =
          member.isDefaultMethod() ? member.asDefaultMethod().getDefaultProperty() : member;
      String name =
          property.hasPropertyName()
              ? property.getPropertyName()
              : naming.apply(property.getPropertyName());
      PropertyPath named = place.member(name);
      // An optional nested interface with @WithParentName shares its parent's prefix, so its
      // presence cannot be detected, and its members are not required.
      if (name.isEmpty() && property.isOptional()) {
        named = named.with(Flag.NOT_REQUIRED);
      }
      add(property, member.isDefaultMethod() ? named.unknown() : named, naming);
    }
  }

  private static UnaryOperator<String> naming(ConfigMapping mapping) {
    // Older releases of SmallRye Config lack @ConfigMapping's beanStyleGetters attribute, so check
    // that it exists before reading it.
    boolean getters =
        Stream.of(ConfigMapping.class.getMethods())
                .anyMatch(method -> method.getName().equals("beanStyleGetters"))
            && mapping.beanStyleGetters();
    return method -> {
      Matcher getter = GETTER.matcher(method);
      String name =
          getters && getter.matches()
              ? Character.toLowerCase(getter.group(1).charAt(0)) + getter.group(2)
              : method;
      return mapping.namingStrategy().apply(name);
    };
  }

  private void add(Property property, PropertyPath place, UnaryOperator<String> naming) {
    if (property.isOptional()) {
      Property nested = property.asOptional().getNestedProperty();
      add(nested, holdsValues(nested) ? place.with(Flag.OPTIONAL) : place.asGroup(), naming);
    } else if (property.isGroup()) {
      addMembers(property.asGroup().getGroupType(), place, naming);
    } else if (property.isMap()) {
      addMap(property.asMap(), place, naming);
    } else if (property.isCollection()) {
      Property element = property.asCollection().getElement();
      PropertyPath elements = element.isLeaf() ? place.with(Flag.LIST) : place.listElement();
      add(element, element.isMap() ? elements.with(Flag.VALIDATED, false) : elements, naming);
    } else if (property.isPrimitive()) {
      PrimitiveProperty primitive = property.asPrimitive();
      addValue(
          property,
          place,
          primitive.getPrimitiveType(),
          primitive.hasDefaultValue() ? primitive.getDefaultValue() : null,
          primitive.hasConvertWith() ? primitive.getConvertWith() : null);
    } else {
      LeafProperty leaf = property.asLeaf();
      addValue(
          property,
          place,
          leaf.getValueType(),
          leaf.hasDefaultValue() ? leaf.getDefaultValue() : null,
          leaf.getConvertWith());
    }
  }

  private static boolean holdsValues(Property property) {
    return (property.isCollection() ? property.asCollection().getElement() : property).isLeaf();
  }

  private void addMap(MapProperty map, PropertyPath place, UnaryOperator<String> naming) {
    Property value = map.getValueProperty();
    // SmallRye's Bean Validation support does not check the constraints inside a map of maps.
    PropertyPath entries = value.isMap() ? place.with(Flag.VALIDATED, false) : place;
    if (map.hasKeyUnnamed()) {
      add(value, ofRuntime ? entries : entries.unknown(), naming);
    }
    boolean listed =
        Stream.concat(
                Stream.of(map.getMethod().getAnnotations()).map(Object::toString),
                Stream.of(map.getMethod().getAnnotatedReturnType().toString()))
            .anyMatch(text -> text.contains("io.smallrye.config.WithKeys"));
    List<String> keys =
        ofRuntime && listed && SmallRyeVersions.hasKeysProvider(map) ? keysOf(map) : List.of();
    for (String key : keys) {
      add(value, entries.member(key.contains(".") ? '"' + key + '"' : key), naming);
    }
    if (keys.isEmpty()) {
      // Normally, the name segment after the map's name is a map key, and can be anything. That is
      // not certain with @WithKeys, or with @WithUnnamedKey in an application's mapping. The map's
      // entries are then left unchecked.
      boolean anyKey = !listed && (ofRuntime || !map.hasKeyUnnamed());
      add(value, anyKey ? entries.mapEntry() : entries.mapEntry().unknown(), naming);
    }
  }

  /**
   * Returns a map's keys by calling the supplier class that its {@code @WithKeys} annotation names.
   * Returns an empty list if that class cannot be instantiated; the map's entries then stay
   * unchecked.
   */
  private static List<String> keysOf(MapProperty map) {
    try {
      List<String> keys = new ArrayList<>();
      map.getKeysProvider().getConstructor().newInstance().get().forEach(keys::add);
      return keys;
    } catch (ReflectiveOperationException inaccessible) {
      return List.of();
    }
  }

  private void addValue(
      Property property, PropertyPath place, Type type, String defaultValue, Class<?> converter) {
    boolean secret = Types.rawType(type).getName().equals(SECRET);
    Type element = secret ? Declarations.argument(type, 0) : type;
    PropertyPath own = place;
    if (secret) {
      // SmallRye accepts an empty or missing secret, also as an element of a list.
      own = place.with(Flag.SECRET).with(Flag.OPTIONAL).with(Flag.VALIDATED, false);
      own = own.with(Flag.UNCHECKED, own.is(Flag.UNCHECKED) || own.is(Flag.LIST));
    }
    found.add(
        new Declaration(
            element instanceof Class<?> ? own : own.unknown(),
            Types.rawType(element),
            property.getMethod().getGenericReturnType(),
            Optional.of(property.getMethod().getAnnotatedReturnType()),
            Optional.ofNullable(defaultValue),
            Optional.ofNullable(converter)));
  }
}
