package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.config.core.classfile.LogStatements;
import java.io.File;
import java.lang.ref.WeakReference;
import java.security.CodeSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;

/**
 * A call site that looks up properties, identified by the method that calls the Config and by that
 * method's caller. Holds its classes weakly. Thread-safe.
 */
public final class Site {
  /**
   * Matches the packages of the runtimes. A match is not conclusive, because the vendors also
   * publish applications, such as samples, in these packages.
   */
  private static final Pattern VENDOR =
      Pattern.compile(
          "(io\\.(quarkus|quarkiverse|smallrye|helidon|openliberty)|com\\.ibm\\.(ws|websphere)"
              + "|fish\\.payara|org\\.(jboss|wildfly|glassfish|apache\\.camel|eclipse\\.microprofile))"
              + "\\..*");

  /**
   * Matches the locations of application code: a class directory, a module of a WAR or EAR, or the
   * application's jar on Quarkus.
   */
  private static final Pattern APPLICATION =
      Pattern.compile("file:[^!]*/|.*(/WEB-INF/classes.*|\\.war|(\\.ear!?|/app)/[^/]+\\.jar)[!/]*");

  private record Frame(
      WeakReference<Class<?>> type, String className, String method, boolean framework) {}

  /**
   * What the bytecode of this call site shows about how it reads configuration.
   *
   * @param lists whether the code iterates over the Config's property names
   * @param prefixes the string constants, such as {@code db.}, by which it filters those names
   * @param lookups the Config lookups in the code
   * @param methods the method of each frame, with its overloads and lambdas
   */
  private record Code(
      boolean lists,
      List<String> prefixes,
      List<ClassFile.Lookup> lookups,
      List<List<ClassFile.Code>> methods) {}

  private final List<Frame> frames;
  private final String title;

  // Both fields are guarded by this.
  private Optional<Code> code = Optional.empty();
  private Optional<String> commonPrefix = Optional.empty();

  Site(List<StackWalker.StackFrame> callers) {
    frames =
        callers.stream()
            .map(
                frame ->
                    new Frame(
                        new WeakReference<>(frame.getDeclaringClass()),
                        frame.getClassName(),
                        frame.getMethodName(),
                        isFramework(frame.getDeclaringClass())))
            .toList();
    title =
        frames.isEmpty()
            ? "the runtime"
            : ClassFile.title(frames.get(0).className, frames.get(0).method);
  }

  /** Whether a class belongs to a runtime or a framework, and not to the application. */
  public static boolean isFramework(Class<?> type) {
    if (!VENDOR.matcher(type.getName()).matches()) {
      return false;
    }
    // The class is in a package of a runtime's vendor, such as io.quarkus, but so are the vendors'
    // sample applications. In an uber-jar, the package name alone decides.
    return !isInApplication(type);
  }

  /**
   * Returns whether a class was loaded from a location that is typical of application code, and not
   * from the directory of the MicroProfile Config API. False for all classes of an uber-jar.
   */
  public static boolean isInApplication(Class<?> type) {
    String location = locationOf(type);
    String mainJar = System.getProperty("java.class.path", "").split(File.pathSeparator, 2)[0];
    return !directoryOf(location).equals(directoryOf(locationOf(Config.class)))
        && (APPLICATION.matcher(location).matches()
            || (mainJar.endsWith(".jar") && location.endsWith("/" + new File(mainJar).getName())));
  }

  private static String locationOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return source == null ? "" : Objects.toString(source.getLocation(), "");
  }

  private static String directoryOf(String location) {
    return location.substring(0, location.lastIndexOf('/') + 1);
  }

  String title() {
    return title;
  }

  boolean isOfFramework() {
    return frames.isEmpty() || frames.get(0).framework;
  }

  /** Returns whether both call sites are in the same class of the application. */
  boolean sharesClassWith(Site other) {
    return !Collections.disjoint(ownClasses(), other.ownClasses());
  }

  private List<String> ownClasses() {
    return frames.stream().filter(frame -> !frame.framework).map(Frame::className).toList();
  }

  /**
   * Records that this call site has made a one-time read of a property. The names are not stored,
   * only the prefix that they all share: after {@code db.pool.size} and {@code db.url}, that is
   * {@code db.}.
   */
  synchronized void hasRead(String name) {
    String prefix = commonPrefix.orElseGet(() -> name.substring(0, name.lastIndexOf('.') + 1));
    while (!name.startsWith(prefix)) {
      prefix = prefix.substring(0, prefix.lastIndexOf('.', prefix.length() - 2) + 1);
    }
    commonPrefix = Optional.of(prefix);
  }

  /**
   * Returns whether this call site read the property only while iterating over all properties, for
   * example to log them.
   */
  synchronized boolean onlyLists(String name) {
    return code().lists()
        && code().prefixes().isEmpty()
        && commonPrefix.orElse("").isEmpty()
        && code().lookups().stream().noneMatch(lookup -> lookup.name().equals(name));
  }

  /** Returns whether this call site keeps nothing of its lookups of a property. */
  boolean discards(String name) {
    return onlyLists(name) || onlyLogs(step -> step.isText(name));
  }

  /**
   * Returns whether this call site only logs what it reads with such steps, or is a getter whose
   * result its caller only logs.
   */
  boolean onlyLogs(Predicate<ClassFile.Step> read) {
    if (isOfFramework()) {
      return false;
    }
    List<List<ClassFile.Code>> methods = code().methods();
    return LogStatements.containAll(methods.get(0), read)
        || (methods.size() > 1
            && LogStatements.areGetters(methods.get(0))
            && LogStatements.containAll(
                methods.get(1), step -> step.isCall() && step.name().equals(frames.get(0).method)));
  }

  /**
   * Returns whether this call site would have read a property if it had existed at the time. For
   * example, code that has read all properties under {@code db.} would have read {@code db.url}.
   */
  synchronized boolean wouldHaveRead(String name) {
    if (commonPrefix.isEmpty() || !code().lists()) {
      return false;
    }
    return code().prefixes().isEmpty()
        ? !commonPrefix.get().isEmpty() && name.startsWith(commonPrefix.get())
        : code().prefixes().stream().anyMatch(name::startsWith);
  }

  /**
   * Repeats this call site's lookups of a name with the current value, to find one that fails. Only
   * lookups whose target type is visible in the bytecode are repeated.
   *
   * @return the name and type of a lookup that throws an exception that the code does not catch
   */
  Optional<String> failingLookup(Config config, String name) {
    Class<?> owner = frames.isEmpty() ? null : frames.get(0).type.get();
    for (ClassFile.Lookup lookup : code().lookups()) {
      if (owner != null
          && lookup.name().equals(name)
          && lookup.type().isPresent()
          && !lookup.call().guarded()) {
        try {
          Class<?> type = Class.forName(lookup.type().get(), false, owner.getClassLoader());
          if (fails(config, lookup, type)) {
            return Optional.of(name + " as " + type.getSimpleName() + " in " + title);
          }
        } catch (ClassNotFoundException ofOtherFrame) {
          return Optional.empty();
        }
      }
    }
    return Optional.empty();
  }

  private static boolean fails(Config config, ClassFile.Lookup lookup, Class<?> type) {
    String method = lookup.call().name();
    try {
      Optional<?> value =
          RawValues.unnoticed(
              () ->
                  method.endsWith("s")
                      ? config.getOptionalValues(lookup.name(), type)
                      : config.getOptionalValue(lookup.name(), type));
      return value.isEmpty() && !method.contains("Optional");
    } catch (RuntimeException ofConverter) {
      return true;
    }
  }

  private synchronized Code code() {
    if (code.isEmpty()) {
      List<List<ClassFile.Code>> byFrame = frames.stream().map(Site::methodsOf).toList();
      List<ClassFile.Code> methods = byFrame.stream().flatMap(List::stream).toList();
      code =
          Optional.of(
              new Code(
                  methods.stream().anyMatch(ClassFile.Code::listsNames),
                  methods.stream().flatMap(method -> method.prefixes().stream()).toList(),
                  methods.stream().flatMap(method -> method.lookups().stream()).toList(),
                  byFrame));
    }
    return code.get();
  }

  private static List<ClassFile.Code> methodsOf(Frame frame) {
    return Optional.ofNullable(frame.type.get())
        .flatMap(ClassFile::of)
        .map(file -> file.family(frame.method))
        .orElse(List.of());
  }
}
