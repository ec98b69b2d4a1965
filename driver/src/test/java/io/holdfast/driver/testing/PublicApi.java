package io.holdfast.driver.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What programs can use of a library: every class, method and field that they see. */
public final class PublicApi {
  private PublicApi() {}

  /**
   * Whatever was released has to stay. What is new is added to the list with {@code
   * -Dholdfast.docs.update=true}, for ever.
   *
   * @param one a class of the library; the others are in its package and below
   * @param hidden the packages below that are not for programs
   * @param list the file that lists what was released
   */
  public static void assertKept(Class<?> one, Set<String> hidden, Path list)
      throws IOException, URISyntaxException {
    Set<String> released = new TreeSet<>(Files.readAllLines(list));
    Set<String> present = present(one, hidden);
    Set<String> gone = new TreeSet<>(released);
    gone.removeAll(present);
    assertEquals(Set.of(), gone, "programs may use this, so it has to stay as it is");
    if (Boolean.getBoolean("holdfast.docs.update")) {
      Files.write(list, present);
    }
    present.removeAll(released);
    assertEquals(Set.of(), present, "new: run this with -Dholdfast.docs.update=true to promise it");
  }

  private static Set<String> present(Class<?> one, Set<String> hidden)
      throws IOException, URISyntaxException {
    Path classes = Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path folder = classes.resolve(one.getPackageName().replace('.', '/'));
    Set<String> signatures = new TreeSet<>();
    try (Stream<Path> files = Files.walk(folder)) {
      List<String> names =
          files
              .map(file -> classes.relativize(file).toString())
              .filter(file -> file.endsWith(".class") && hidden.stream().noneMatch(file::contains))
              .filter(file -> !file.endsWith("package-info.class"))
              .map(file -> file.substring(0, file.length() - 6).replaceAll("[/\\\\]", "."))
              .toList();
      for (String name : names) {
        addTo(signatures, load(name, one.getClassLoader()));
      }
    }
    return signatures;
  }

  private static Class<?> load(String name, ClassLoader loader) {
    try {
      return Class.forName(name, false, loader);
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static void addTo(Set<String> signatures, Class<?> type) {
    if (!isVisible(type)) {
      return;
    }
    signatures.add("type " + type.getName());
    supertypes(type).forEach(above -> signatures.add(type.getName() + " is " + above.getName()));
    for (Field field : type.getDeclaredFields()) {
      if (isVisible(field)) {
        signatures.add(type.getName() + "." + field.getName() + ": " + field.getType().getName());
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor)) {
        signatures.add("new " + type.getName() + names(constructor.getParameterTypes()));
      }
    }
    for (Method method : type.getDeclaredMethods()) {
      if (isVisible(method) && !method.isSynthetic()) {
        // Who implements an interface would lack a method that is new and has no body.
        String kind =
            Modifier.isStatic(method.getModifiers())
                ? "static "
                : type.isInterface() && !method.isDefault() ? "abstract " : "";
        signatures.add(
            kind
                + type.getName()
                + "."
                + method.getName()
                + names(method.getParameterTypes())
                + ": "
                + method.getReturnType().getName());
      }
    }
  }

  private static List<Class<?>> supertypes(Class<?> type) {
    return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(above -> above != Object.class && Modifier.isPublic(above.getModifiers()))
        .collect(Collectors.toList());
  }

  private static String names(Class<?>[] parameters) {
    return Arrays.stream(parameters)
        .map(Class::getName)
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static boolean isVisible(Class<?> type) {
    return (Modifier.isPublic(type.getModifiers()) || Modifier.isProtected(type.getModifiers()))
        && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()));
  }

  private static boolean isVisible(Member member) {
    return Modifier.isPublic(member.getModifiers()) || Modifier.isProtected(member.getModifiers());
  }
}
