package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recovers the names of Quarkus's build-time settings from the class that Quarkus generates to
 * recognize unknown properties; their mappings do not exist at run time. The class has a method for
 * each prefix, which compares the next name segment with string constants, so the names are found
 * by trying each constant.
 */
public final class GeneratedConfig {
  private static final String NAME = "io.quarkus.runtime.generated.Config";
  private static final String ITERATOR = "io.quarkus.runtime.configuration.NameIterator";
  private static final String ROOT_METHOD = "isMapped";
  private static final String NO_SEGMENT = "_";

  /**
   * Matches a string in a class file's constant pool that could be a segment of a property name. It
   * starts with the tag byte 1 and a two-byte length. Group 1 is the low byte of the length, and
   * group 2 the text.
   */
  private static final Pattern CONSTANT = Pattern.compile("(?s)\\x01\\x00(?=(.)([a-z0-9-]++))");

  private final Class<?> generated;

  /**
   * The methods of Quarkus's {@code io.quarkus.runtime.generated.Config}, by name. Hyphens in the
   * names are replaced by underscores, because Quarkus 3.33 generates them that way and 3.20 does
   * not.
   */
  private final Map<String, Method> methods = new HashMap<>();

  /**
   * Loads {@code io.quarkus.runtime.generated.Config}, which Quarkus generates when it builds the
   * application. It tries Quarkus's class loader first, and then the thread's context class loader:
   * in dev mode and in tests, only the application's loader has the class.
   */
  public static GeneratedConfig of(ClassLoader ofQuarkus) throws ClassNotFoundException {
    try {
      return new GeneratedConfig(ofQuarkus);
    } catch (ClassNotFoundException ofApplication) {
      return new GeneratedConfig(Thread.currentThread().getContextClassLoader());
    }
  }

  static void probe(ClassLoader quarkus) {
    PrivateParts.find(
        "Quarkus", "some build-time properties are not recognized", () -> of(quarkus).root());
  }

  private Method root() throws NoSuchMethodException {
    return Optional.ofNullable(methods.get(ROOT_METHOD))
        .orElseThrow(() -> new NoSuchMethodException(ROOT_METHOD));
  }

  private GeneratedConfig(ClassLoader loader) throws ClassNotFoundException {
    generated = Class.forName(NAME, false, loader);
    for (Method method : generated.getDeclaredMethods()) {
      methods.put(method.getName().replace('-', '_'), method);
    }
  }

  /**
   * Returns the {@code @ConfigRoot} types that are classes rather than config mapping interfaces.
   * Only earlier releases of Quarkus have them.
   */
  public List<Class<?>> legacyRoots(Predicate<Class<?>> isRoot) {
    return Stream.of(generated.getDeclaredFields())
        .<Class<?>>map(Field::getType)
        .filter(type -> !type.isInterface() && isRoot.test(type))
        .toList();
  }

  /**
   * Returns the property names of all Quarkus config mappings, both build-time and run-time.
   *
   * @param whole selects the prefixes whose properties are not listed one by one. Each such prefix
   *     is returned as a single name of the form {@code prefix.*}
   */
  public List<String> names(Predicate<String> whole)
      throws IOException, ReflectiveOperationException {

    Search search =
        new Search(
            segments(),
            Class.forName(ITERATOR, false, generated.getClassLoader()).getConstructor(String.class),
            whole,
            new ArrayList<>());
    search(root(), "", search);
    return search.names();
  }

  private record Search(
      Set<String> segments, Constructor<?> iterator, Predicate<String> whole, List<String> names) {
    boolean isMapped(Method method, String segment) throws ReflectiveOperationException {
      return (Boolean) method.invoke(null, iterator.newInstance(segment));
    }
  }

  private void search(Method method, String prefix, Search search)
      throws ReflectiveOperationException {
    method.setAccessible(true);
    boolean anyKey = search.isMapped(method, NO_SEGMENT);
    for (String segment : search.segments()) {
      Method next = methods.get((method.getName() + "$" + segment).replace('-', '_'));
      if (next == null) {
        if (segment.equals("*") ? anyKey : !anyKey && search.isMapped(method, segment)) {
          search.names().add(prefix + segment);
        }
      } else if (search.whole().test(prefix + segment)) {
        search.names().add(prefix + segment + ".*");
      } else {
        search(next, prefix + segment + ".", search);
      }
    }
  }

  /**
   * Returns the candidates for the segments of Quarkus's property names, such as {@code http} and
   * {@code port}. They are {@code *} and the string constants in the class file of {@code
   * io.quarkus.runtime.generated.Config}, so a few are not really segments.
   */
  private SortedSet<String> segments() throws IOException {
    try (InputStream file = generated.getResourceAsStream("Config.class")) {
      if (file == null) {
        throw new FileNotFoundException(NAME);
      }
      SortedSet<String> segments = new TreeSet<>(Set.of("*"));
      Matcher found =
          CONSTANT.matcher(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1));
      while (found.find()) {
        if (found.group(1).charAt(0) == found.group(2).length()) {
          segments.add(found.group(2));
        }
      }
      return segments;
    }
  }
}
