package io.holdfast.server.rest.http;

import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.ext.ParamConverter;
import jakarta.ws.rs.ext.ParamConverterProvider;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts path and query parameters strictly, with errors that name the parameter. Numbers are
 * checked against their {@link Min} and {@link Max}.
 */
@Provider
public class ParameterConverters implements ParamConverterProvider {
  /** The largest integer that every JSON parser reads exactly. */
  public static final long NUMBER_MAX = (1L << 53) - 1;

  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  @Override
  public <T> ParamConverter<T> getConverter(Class<T> type, Type generic, Annotation[] annotations) {
    String name = find(annotations, QueryParam.class).map(QueryParam::value).orElse("");
    long min = find(annotations, Min.class).map(Min::value).orElse(0L);
    long max = find(annotations, Max.class).map(Max::value).orElse(NUMBER_MAX);
    return new ParamConverter<>() {
      @Override
      @SuppressWarnings("unchecked") // Class.cast does not accept a primitive type.
      public T fromString(String marked) {
        // Address puts VALUE_MARK before each value from the URL, so a value without it is the
        // parameter's default. A default is not checked against @Min, because it can be 0 to mean
        // that the parameter is absent.
        return (T)
            (marked.startsWith(Address.VALUE_MARK)
                ? convert(type, name, marked.substring(1), min, max)
                : convert(type, name, marked, 0, max));
      }

      @Override
      public String toString(T value) {
        return String.valueOf(value);
      }
    };
  }

  private static Object convert(Class<?> type, String name, String text, long min, long max) {
    if (type == String.class) {
      return text;
    } else if (type == boolean.class || type == Boolean.class) {
      return flag(name, text);
    } else if (type == int.class || type == Integer.class) {
      return (int) number(name, text, min, Math.min(max, Integer.MAX_VALUE));
    } else if (type == long.class || type == Long.class) {
      return number(name, text, min, max);
    } else if (type.isEnum()) {
      return choice(name, text.equalsIgnoreCase("yml") ? "yaml" : text, type.getEnumConstants());
    }
    throw new IllegalStateException("no converter for a parameter of " + type);
  }

  private static boolean flag(String name, String text) {
    return switch (text) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw Problem.invalidParameter(name, "must be true or false");
    };
  }

  private static long number(String name, String text, long min, long max) {
    long number = NUMBER.matcher(text).matches() ? Long.parseLong(text) : -1;
    if (number < min || number > max) {
      throw Problem.invalidParameter(name, "must be an integer from " + min + " to " + max);
    }
    return number;
  }

  private static Object choice(String name, String text, Object[] constants) {
    return Stream.of(constants)
        .filter(constant -> ((Enum<?>) constant).name().equalsIgnoreCase(text))
        .findAny()
        .orElseThrow(() -> Problem.invalidParameter(name, "must be one of " + List.of(constants)));
  }

  private static <A extends Annotation> Optional<A> find(Annotation[] all, Class<A> type) {
    return Stream.of(all).filter(type::isInstance).map(type::cast).findAny();
  }
}
