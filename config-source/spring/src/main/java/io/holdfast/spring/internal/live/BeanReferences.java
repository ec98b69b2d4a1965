package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds what the SpEL expressions in a class's annotations read from other beans, as in {@code
 * #{pool.size}}.
 */
final class BeanReferences {
  private static final Pattern EXPRESSION = Pattern.compile("#\\{.*}");
  private static final Pattern LITERAL = Pattern.compile("\\$\\{[^}]*}|'[^']*'|T\\([^)]*\\)");
  private static final Pattern PROPERTY =
      Pattern.compile("\\.(?:(?:get|is)(\\w+)\\(|(\\w++)(?!\\())");

  private BeanReferences() {}

  /**
   * Returns the names of the bean properties that a class's expressions read, in the form of {@link
   * Names#letters}.
   */
  static List<String> in(Class<?> type) {
    Stream<AnnotatedElement> methods =
        Stream.<Executable>concat(
                Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
            .flatMap(
                method ->
                    Stream.<AnnotatedElement>concat(
                        Stream.of(method), Stream.of(method.getParameters())));
    return Stream.concat(methods, Stream.of(type.getDeclaredFields()))
        .flatMap(element -> Stream.of(element.getDeclaredAnnotations()))
        .flatMap(annotation -> EXPRESSION.matcher(annotation.toString()).results())
        .map(MatchResult::group)
        .flatMap(
            expression -> PROPERTY.matcher(LITERAL.matcher(expression).replaceAll("")).results())
        .map(name -> SpringNames.letters(name.group(name.group(1) == null ? 2 : 1)))
        .toList();
  }
}
