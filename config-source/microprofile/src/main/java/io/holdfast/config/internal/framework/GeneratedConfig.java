package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Recovers the names of Quarkus's build-time settings from the class that Quarkus generates to
 * recognize unknown properties; their mappings do not exist at run time. The class has a method for
 * each prefix, which compares the next name segment with string constants, so the names are found
 * by trying the constants of each method.
 */
public final class GeneratedConfig {
  private static final String NAME = "io.quarkus.runtime.generated.Config";
  private static final String ITERATOR = "io.quarkus.runtime.configuration.NameIterator";
  private static final String ROOT_METHOD = "isMapped";
  private static final String NO_SEGMENT = "_";
  private static final int VERSION_OFFSET = 4;
  private static final Pattern SEGMENT = Pattern.compile("[a-z0-9-]++");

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
      Map<String, SortedSet<String>> segments,
      Constructor<?> iterator,
      Predicate<String> whole,
      List<String> names) {
    boolean isMapped(Method method, String segment) throws ReflectiveOperationException {
      return (Boolean) method.invoke(null, iterator.newInstance(segment));
    }
  }

  private void search(Method method, String prefix, Search search)
      throws ReflectiveOperationException {
    method.setAccessible(true);
    boolean anyKey = search.isMapped(method, NO_SEGMENT);
    for (String segment : search.segments().get(method.getName())) {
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
   * Returns the candidates for the next segment of a property name, such as {@code http} and {@code
   * port}, by the name of the method that examines it. They are {@code *} and the string constants
   * in that method.
   */
  private Map<String, SortedSet<String>> segments() throws IOException {
    byte[] content;
    try (InputStream file = generated.getResourceAsStream("Config.class")) {
      if (file == null) {
        throw new FileNotFoundException(NAME);
      }
      content = file.readAllBytes();
    }
    // ASM refuses the version of a later Java release, although the format rarely changes.
    ByteBuffer.wrap(content).putInt(VERSION_OFFSET, Opcodes.V17);
    Map<String, SortedSet<String>> segments = new HashMap<>();
    ClassVisitor collector =
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return name.startsWith(ROOT_METHOD)
                ? new Constants(segments.computeIfAbsent(name, unused -> new TreeSet<>()))
                : null;
          }
        };
    new ClassReader(content).accept(collector, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    return segments;
  }

  /** Collects the candidates of one method. */
  private static final class Constants extends MethodVisitor {
    private final Set<String> segments;

    Constants(Set<String> segments) {
      super(Opcodes.ASM9);
      this.segments = segments;
      segments.add("*");
    }

    @Override
    public void visitLdcInsn(Object value) {
      if (value instanceof String text && SEGMENT.matcher(text).matches()) {
        segments.add(text);
      }
    }
  }
}
