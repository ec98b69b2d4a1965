package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Period;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.SimpleTypeConverter;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.convert.DataSizeUnit;
import org.springframework.boot.convert.Delimiter;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/** Finds out how an application converts text to a type, and whether the store can do the same. */
final class Conversions {
  static final String VALUE_OF = "the value of";

  private static final TypeDescriptor TEXT = TypeDescriptor.valueOf(String.class);
  private static final Map<Class<?>, ValueType> TYPES =
      Map.ofEntries(
          Map.entry(String.class, ValueType.STRING),
          Map.entry(Object.class, ValueType.STRING),
          Map.entry(Boolean.class, ValueType.BOOLEAN),
          Map.entry(Byte.class, ValueType.BYTE),
          Map.entry(Short.class, ValueType.SHORT),
          Map.entry(Integer.class, ValueType.INT),
          Map.entry(Long.class, ValueType.LONG),
          Map.entry(Float.class, ValueType.FLOAT),
          Map.entry(Double.class, ValueType.DOUBLE),
          Map.entry(Character.class, ValueType.CHAR),
          Map.entry(BigInteger.class, ValueType.BIG_INTEGER),
          Map.entry(BigDecimal.class, ValueType.BIG_DECIMAL),
          Map.entry(Duration.class, ValueType.DURATION),
          Map.entry(Period.class, ValueType.PERIOD),
          Map.entry(DataSize.class, ValueType.DATA_SIZE),
          Map.entry(UUID.class, ValueType.UUID),
          Map.entry(URI.class, ValueType.URI),
          Map.entry(Charset.class, ValueType.CHARSET),
          Map.entry(Pattern.class, ValueType.REGEX));
  private static final Set<ValueType> WHOLE =
      Set.of(ValueType.BYTE, ValueType.SHORT, ValueType.INT, ValueType.LONG, ValueType.BIG_INTEGER);

  /** A sample type, used to test how this version of Spring binds a text to a nested object. */
  record Probe(String member) {}

  // Whether Spring's binder accepts these edge cases, such as "+0x1" for an integer. They are tried
  // out at run time, because the result differs between versions of Spring.
  private final boolean plusHex = binds("+0x1", Integer.class);
  private final boolean emptyMap = binds("", Map.class);
  private final boolean emptyObject = binds("", Probe.class);

  private final ConversionService standard = new ApplicationConversionService();
  private final FormattingConversionService converterBeans = new FormattingConversionService();
  private final SimpleTypeConverter editors = new SimpleTypeConverter();
  private final boolean replaced;

  /** The types for which a converter was added to Boot's conversion service. */
  private final List<String> added;

  Conversions(ConfigurableListableBeanFactory beans) {
    ConversionService service = beans.getConversionService();
    // Find out whether the application has replaced Boot's conversion service. A missing service
    // counts as replaced, except in a child context: one that a library creates normally has none.
    // There, @ConfigurationProperties use Boot's conversions, and @Value uses property editors.
    replaced =
        service == null
            ? beans.getParentBeanFactory() == null
            : service.getClass() != ApplicationConversionService.class;
    added = targetsOf(replaced || service == null ? standard : service);
    targetsOf(standard).forEach(added::remove);
    ApplicationConversionService.addBeans(
        converterBeans, beans, ConfigurationPropertiesBinding.VALUE);
    beans.copyRegisteredEditorsTo(editors);
  }

  /**
   * Returns the types that a service converts strings to, parsed from its {@code toString}, the
   * only place that lists them.
   */
  private static List<String> targetsOf(ConversionService service) {
    return Pattern.compile("java\\.lang\\.(?:String|CharSequence) -> (?:@\\S+ )*([\\w.$]+)")
        .matcher(service.toString())
        .results()
        .map(one -> one.group(1))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static boolean binds(String value, Class<?> type) {
    try {
      return new Binder(new MapConfigurationPropertySource(Map.of("probe", value)))
          .bind("probe", type)
          .isBound();
    } catch (BindException refused) {
      return false;
    }
  }

  /** Whether the application has replaced Boot's conversion service. */
  boolean isReplaced() {
    return replaced;
  }

  static boolean isList(ResolvableType type) {
    return type.isArray() || Collection.class.isAssignableFrom(type.toClass());
  }

  static ResolvableType elementOf(ResolvableType list) {
    return list.isArray() ? list.getComponentType() : list.asCollection().getGeneric();
  }

  /**
   * Describes the type of a property: a single value, a list or a nested object. The properties of
   * a nested object are not included.
   *
   * @param bound whether the binder reads the value; false for a placeholder
   */
  Draft describe(
      String name,
      ResolvableType declared,
      Annotation[] annotations,
      boolean bound,
      Unchecked unchecked) {
    ResolvableType whole = declared.toClass() == Optional.class ? declared.getGeneric() : declared;
    ResolvableType inner = isList(whole) ? elementOf(whole) : whole;
    Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(inner.toClass());
    Draft draft =
        new Draft(
            name,
            type.isEnum() ? ValueType.ENUM : TYPES.getOrDefault(type, ValueType.UNCHECKED),
            declared.toString());
    draft.set(Trait.LIST, isList(whole));
    draft.set(Trait.MAY_BE_EMPTY, !inner.toClass().isPrimitive());
    Optional<String> reason = Optional.empty();
    if (replaced || isCustom(inner, annotations, bound) || isCustom(whole, annotations, bound)) {
      reason = Optional.of("only the application has the converter");
    } else if (Stream.of(annotations).anyMatch(Conversions::isFormat)) {
      reason = Optional.of("an annotation sets its format");
    } else if (bound
        && draft.type == ValueType.UNCHECKED
        && !isList(inner)
        && !isConvertible(type)) {
      draft.type = ValueType.GROUP;
      draft.set(
          Trait.MAY_BE_EMPTY,
          !isList(whole) && (Map.class.isAssignableFrom(type) ? emptyMap : emptyObject));
    } else if (draft.type == ValueType.UNCHECKED
        || whole.toClass() == byte[].class
        || (isList(whole) && type == Character.class)) {
      reason = Optional.of("the store does not know its type");
    } else {
      addDetails(draft, type, annotations, bound);
    }
    reason.ifPresent(
        why -> {
          draft.type = ValueType.UNCHECKED;
          unchecked.add(VALUE_OF, name, why);
        });
    return draft;
  }

  private void addDetails(Draft draft, Class<?> type, Annotation[] annotations, boolean bound) {
    draft.set(Trait.NO_PLUS_HEX, !plusHex && WHOLE.contains(draft.type));
    if (type.isEnum()) {
      // With @Value, the text may also name a static field of the enum's type that is not a
      // constant.
      Stream.of(type.getFields())
          .filter(field -> field.isEnumConstant() || (!bound && field.getType() == type))
          .map(Field::getName)
          .forEach(draft.values::add);
    }
    for (Annotation annotation : annotations) {
      if (annotation instanceof DurationUnit unit && !draft.is(Trait.LIST)) {
        draft.unit(unit.value().getDuration().toNanos());
      } else if (annotation instanceof DataSizeUnit unit && !draft.is(Trait.LIST)) {
        draft.unit(DataSize.of(1, unit.value()).toBytes());
      }
    }
  }

  private static boolean isFormat(Annotation annotation) {
    String name = annotation.annotationType().getName();
    return annotation instanceof Delimiter
        || (name.startsWith("org.springframework.") && name.endsWith("Format"));
  }

  private boolean isConvertible(Class<?> type) {
    return !Map.class.isAssignableFrom(type)
        && (standard.canConvert(String.class, type) || editors.getDefaultEditor(type) != null);
  }

  private boolean isCustom(ResolvableType declared, Annotation[] annotations, boolean bound) {
    Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(declared.toClass());
    TypeDescriptor target = new TypeDescriptor(declared, null, annotations);
    for (Class<?> parent = type; parent != null; parent = parent.getSuperclass()) {
      if (added.contains(parent.getName())
          || Stream.of(parent.getInterfaces()).map(Class::getName).anyMatch(added::contains)) {
        return true;
      }
    }
    return (bound
            && converterBeans.canConvert(TEXT, target)
            && !converterBeans.canBypassConvert(TEXT, target))
        || editors.findCustomEditor(declared.toClass(), null) != null
        || (!TYPES.containsKey(type) && BeanUtils.findEditorByConvention(type) != null);
  }
}
