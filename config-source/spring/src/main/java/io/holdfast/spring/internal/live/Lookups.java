package io.holdfast.spring.internal.live;

import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.formats.keys.SpringNames;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.core.env.PropertyResolver;
import org.springframework.core.env.PropertySource;

/** Records which properties are looked up, and which of them by startup code. Thread-safe. */
final class Lookups {
  private static final ThreadLocal<BooleanSupplier> CREATING = new ThreadLocal<>();
  private static final ThreadLocal<String> LAST_NAME = new ThreadLocal<>();
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /**
   * Classifies the classes on the stack of a property lookup, to find out who makes it and why. The
   * first constant whose pattern matches the class name applies.
   */
  private enum Role {
    /**
     * Spring is injecting or binding a value. A {@link Target} tracks that, and knows whether the
     * value can be updated live.
     */
    TRACKED(
        "org\\.springframework\\.(boot\\.context\\.properties\\.ConfigurationPropertiesBinder|beans\\.factory\\.(annotation\\.AutowiredAnnotationBeanPostProcessor.*|support\\.ConstructorResolver|aot\\..*))"),
    DISPLAY("org\\.springframework\\.boot\\.actuate\\.env\\..*"),
    /**
     * Spring Boot's {@code Binder}. When it looks up a name, it reads all properties under that
     * prefix.
     */
    AGGREGATE("org\\.springframework\\.boot\\.context\\.properties\\.bind\\.Binder"),
    BEAN_DEFINITION(
        "org\\.springframework\\.beans\\..*(AutowireCapableBeanFactory|BeanDefinition(Visitor|ValueResolver))"),
    INFRASTRUCTURE(
        "(java|jdk|io\\.holdfast\\.spring\\.internal|org\\.springframework\\.(core|util|beans|context\\.support|boot\\.context\\.properties))\\..*"),
    CALLER(".*");

    private final Pattern classes;

    Role(String classes) {
      this.classes = Pattern.compile(classes);
    }
  }

  private record Caller(Role role, String title, boolean binds) {}

  private final Map<String, Role> roles = new ConcurrentHashMap<>();

  // These collections are all keyed by normalized property name.
  private final Map<String, Set<StartupRead>> ofProperties = new ConcurrentHashMap<>();
  private final Map<String, Set<StartupRead>> ofPrefixes = new ConcurrentHashMap<>();
  final Set<String> unread = ConcurrentHashMap.newKeySet();

  final OriginalLevels originalLevels = new OriginalLevels();

  private volatile Optional<Thread> starter = Optional.of(Thread.currentThread());

  void startupEnded() {
    starter = Optional.empty();
  }

  /**
   * Treats this thread's property lookups as those of startup code while {@code isInCreation} is
   * true. Called when it begins to create a singleton or a context, possibly long after startup.
   */
  void creating(BooleanSupplier isInCreation) {
    if (!isStartupCode()) {
      CREATING.set(isInCreation);
    }
  }

  /**
   * Returns whether this thread is starting the application, or creating a singleton or a context.
   * Such startup code is likely to keep the values that it reads.
   */
  boolean isStartupCode() {
    BooleanSupplier creating = CREATING.get();
    if (creating != null && !creating.getAsBoolean()) {
      CREATING.remove();
    }
    return Thread.currentThread().equals(starter.orElse(null)) || CREATING.get() != null;
  }

  void record(String name, Values values) {
    boolean enumerated = values.isEnumerated(name);
    if (!enumerated) {
      LAST_NAME.set(name);
    }
    boolean startup = !ScopedCreation.records(name) && isStartupCode();
    if (!startup && unread.isEmpty()) {
      return;
    }
    String uniform = SpringNames.uniform(name);
    if (!startup && !unread.contains(uniform)) {
      return;
    }
    Caller caller = STACK.walk(frames -> caller(frames.iterator()));
    if (caller.role == Role.DISPLAY || (enumerated && !caller.binds)) {
      return;
    }
    unread.remove(uniform);
    if (startup && caller.role != Role.TRACKED) {
      new StartupRead(caller.title, values)
          .addTo(caller.binds ? ofPrefixes : ofProperties, uniform);
    }
  }

  /**
   * Forgets that a method has read a property at startup, because a listener reads it again after
   * each change.
   */
  void forget(String name, String method) {
    Optional.ofNullable(ofProperties.get(SpringNames.uniform(name)))
        .ifPresent(reads -> reads.removeIf(read -> read.title().equals(method)));
  }

  /** Records that startup code reads a property, as found by bytecode analysis. */
  void recordKept(String name, StartupRead read) {
    read.addTo(ofProperties, SpringNames.uniform(name));
  }

  /**
   * Finds the code that makes a lookup. Frames of a wrapping property source, which forwards the
   * lookup or resolves placeholders, are skipped in favor of the code that called that source.
   */
  private Caller caller(Iterator<StackWalker.StackFrame> frames) {
    boolean binds = false;
    boolean mayBeWrapper = true;
    Optional<Caller> found = Optional.empty();
    while (frames.hasNext() && (found.isEmpty() || mayBeWrapper)) {
      StackWalker.StackFrame frame = frames.next();
      Class<?> type = frame.getDeclaringClass();
      Role role = roles.computeIfAbsent(frame.getClassName(), Lookups::roleOf);
      if (PropertySource.class.isAssignableFrom(type)) {
        found = Optional.empty();
        mayBeWrapper = true;
      } else if (PropertyResolver.class.isAssignableFrom(type) || role == Role.AGGREGATE) {
        binds |= role == Role.AGGREGATE;
        mayBeWrapper = found.isEmpty() && frame.getMethodName().endsWith("Placeholders");
      } else if (role == Role.CALLER && found.isEmpty()) {
        boolean levels =
            type == LoggingApplicationListener.class
                && frame.getMethodName().equals("setLogLevels");
        if (levels) {
          originalLevels.rememberAtStartup();
        }
        found = Optional.of(new Caller(levels ? Role.TRACKED : role, titleOf(frame), binds));
      } else if (role != Role.CALLER && role != Role.INFRASTRUCTURE) {
        return found.orElse(new Caller(role, "a bean definition", binds));
      }
    }
    return found.orElse(new Caller(Role.CALLER, "Spring", binds));
  }

  private static String titleOf(StackWalker.StackFrame frame) {
    return switch (frame.getDeclaringClass().getPackageName()) {
      case "org.springframework.boot.autoconfigure.condition" -> "a @Conditional annotation";
      case "org.springframework.scheduling.annotation" -> "a @Scheduled annotation";
      case "org.springframework.context.expression" -> "a SpEL expression";
      default -> ClassFile.title(frame.getClassName(), frame.getMethodName());
    };
  }

  private static Role roleOf(String className) {
    return Stream.of(Role.values())
        .filter(role -> role.classes.matcher(className).matches())
        .findFirst()
        .orElseThrow();
  }

  /** Returns the normalized names that startup code has looked up. */
  Set<String> namesAtStartup() {
    return ofProperties.keySet();
  }

  /** Returns and clears the name of this thread's last lookup. */
  static Optional<String> takeLastName() {
    String name = LAST_NAME.get();
    LAST_NAME.set(null);
    return Optional.ofNullable(name);
  }

  /**
   * Returns the startup code that has looked up a property, or has bound a prefix of it. The name
   * must be normalized.
   */
  List<StartupRead> atStartup(String name) {
    List<StartupRead> reads = new ArrayList<>(ofProperties.getOrDefault(name, Set.of()));
    ofPrefixes.forEach(
        (prefix, binders) -> {
          if (SpringNames.isUnder(name, prefix)) {
            reads.addAll(binders);
          }
        });
    return reads;
  }
}
