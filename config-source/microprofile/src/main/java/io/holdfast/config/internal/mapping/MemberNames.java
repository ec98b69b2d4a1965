package io.holdfast.config.internal.mapping;

import io.smallrye.config.WithName;
import io.smallrye.config.WithParentName;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The property names of a part of a config mapping. They are compared without case, hyphens,
 * underscores and quotes, so that every naming strategy matches. In doubt, a name matches.
 *
 * @param path a regular expression for the {@linkplain #normalized normalized} name of the part
 */
record MemberNames(String path) {
  private static final Pattern IGNORED = Pattern.compile("[-_\"]");

  static String normalized(String name) {
    return "." + IGNORED.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  private static String segment(String name) {
    return name.isEmpty() ? "" : Pattern.quote(normalized(name));
  }

  static MemberNames ofPrefix(String prefix) {
    return new MemberNames(segment(prefix));
  }

  /** Returns the names of a method of the group that has these names. */
  MemberNames member(Method method) {
    if (method.isAnnotationPresent(WithParentName.class)) {
      return this;
    }
    WithName named = method.getAnnotation(WithName.class);
    if (named != null) {
      return new MemberNames(path + segment(named.value()));
    }
    String bare = method.getName().replaceFirst("^(get|is)(?=.)", "");
    return new MemberNames(path + "(?:" + segment(method.getName()) + "|" + segment(bare) + ")");
  }

  /** Returns the names of one of the groups that the method with these names returns. */
  MemberNames entry(Method method, Object key) {
    if (Map.class.isAssignableFrom(method.getReturnType())) {
      String annotations =
          Arrays.toString(method.getAnnotations()) + method.getAnnotatedReturnType();
      // The name of a converted key is not known.
      String segment = key instanceof String text ? segment(text) : "\\..+";
      return new MemberNames(
          path + "(?:" + segment + (annotations.contains("WithUnnamedKey") ? ")?" : ")"));
    }
    return key instanceof Integer ? new MemberNames(path + "\\[" + key + "]") : this;
  }

  /** Matches these names and everything below them. */
  Pattern withNested() {
    return Pattern.compile(path + "(?:[.\\[].*)?");
  }

  /** Matches the properties from which a value of this type is built. */
  Pattern ofValue(Type type) {
    return hasNested(type) ? withNested() : Pattern.compile(path + "(?:\\[.*)?");
  }

  private static boolean hasNested(Type type) {
    if (type instanceof ParameterizedType generic) {
      return hasNested(generic.getRawType())
          || Stream.of(generic.getActualTypeArguments()).anyMatch(MemberNames::hasNested);
    }
    return !(type instanceof Class<?> single)
        || Map.class.isAssignableFrom(single)
        || (single.isInterface() && !single.getName().startsWith("java."));
  }
}
