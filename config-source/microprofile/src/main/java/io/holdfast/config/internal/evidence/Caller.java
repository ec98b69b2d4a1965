package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.ChangeTeller;
import io.holdfast.config.core.classfile.Callbacks;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The code that is looking up a property, and its purpose, as determined from the current thread's
 * stack.
 *
 * @param frames the two innermost stack frames that belong neither to the Config implementation,
 *     nor to the CDI container, nor to the JDK
 * @param nested whether the property is looked up to expand an expression in another property's
 *     value, or a mapping's member is called by a default method
 */
record Caller(Purpose purpose, List<StackFrame> frames, boolean nested) {
  /** Why a property is looked up. */
  enum Purpose {
    /**
     * A lookup that only validates or lists the property, or that this library makes itself. It
     * does not show that the application uses the value.
     */
    CHECK,
    /**
     * A lookup that the CDI container makes to fill an injection point. Whether the bean gets later
     * changes depends on how the injection point is declared, so the lookup does not show that.
     */
    INJECTION,
    /** A lookup that builds a config mapping. */
    MAPPING,
    /**
     * A lookup by code that runs once: a static initializer, or the creation of a long-lived
     * object.
     */
    ONCE,
    /**
     * A lookup by an observer of configuration changes, which reads the property again after a
     * change.
     */
    RELOAD,
    /**
     * A lookup by code that runs again at a change, such as the creation of a refresh-scoped bean.
     */
    REFRESH,
    OTHER
  }

  private static final int FRAMES_MAX = 1000;

  /** The package prefixes of the JDK and of the implementations of MicroProfile Config. */
  private static final String[] MACHINERY = {
    "java.",
    "jdk.",
    // Computed at run time, because shading would relocate a constant with this package's name.
    "KOTLIN.".toLowerCase(Locale.ROOT),
    "org.eclipse.microprofile.config.",
    "io.smallrye.config.",
    "io.smallrye.common.",
    "io.quarkus.runtime.configuration.",
    "io.helidon.config.",
    "io.helidon.microprofile.config.",
    "io.openliberty.microprofile.config.",
    "fish.payara.microprofile.config.",
    "fish.payara.nucleus.microprofile.config.",
    "io.holdfast.config.internal.evidence.",
    "io.holdfast.config.internal.mapping."
  };

  private static final String[] CONTAINERS = {"io.quarkus.arc.", "org.jboss.weld."};

  private static final String[] CHECKS = {
    "io.holdfast.config.inject.",
    "io.holdfast.config.internal.",
    "io.quarkus.runtime.configuration.ConfigRecorder",
    "io.quarkus.runtime.configuration.ConfigDiagnostic"
  };

  private static final String[] INJECTORS = {
    "io.quarkus.arc.impl.CurrentInjectionPointProvider",
    "org.jboss.weld.injection.FieldInjectionPoint",
    "org.jboss.weld.injection.ParameterInjectionPoint"
  };

  /** The container classes that create application-scoped beans and singletons. */
  private static final String[] SHARED_CONTEXTS = {
    "io.quarkus.arc.impl.AbstractSharedContext",
    "org.jboss.weld.bean.ContextualInstanceStrategy$ApplicationScoped"
  };

  /** The container classes that create request-scoped beans. */
  private static final String[] REQUEST_CONTEXTS = {
    "io.quarkus.arc.impl.RequestContext",
    "io.quarkus.arc.impl.CurrentManagedContext",
    "org.jboss.weld.bean.ContextualInstanceStrategy$Caching"
  };

  private static List<StackFrame> stack() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames -> frames.limit(FRAMES_MAX).toList());
  }

  /** Finds the caller of a live mapping's method. Its facade and default methods are skipped. */
  static Caller ofMappingCall() {
    List<StackFrame> stack = stack();
    List<StackFrame> outer =
        stack.stream()
            .dropWhile(
                frame ->
                    isMachinery(frame)
                        || frame.getDeclaringClass().isInterface()
                        || frame.getDeclaringClass().isSynthetic())
            .toList();
    List<StackFrame> callers =
        outer.stream()
            .filter(frame -> !isMachinery(frame) && !isContainer(frame))
            .limit(2)
            .toList();
    boolean checks =
        callers.isEmpty() || isIn(callers.get(0), CHECKS) || stack.stream().anyMatch(Caller::maps);
    boolean nested =
        stack.subList(0, stack.size() - outer.size()).stream()
            .anyMatch(frame -> frame.getDeclaringClass().isInterface());
    return new Caller(checks ? Purpose.CHECK : occasionOfCall(outer), callers, nested);
  }

  /**
   * Also counts the initialization of a dependent bean or a servlet as running once, unless it is
   * part of a request-scoped bean.
   */
  private static Purpose occasionOfCall(List<StackFrame> frames) {
    boolean initializes = false;
    for (StackFrame frame : frames) {
      Purpose purpose = occasion(List.of(frame));
      if (purpose != Purpose.OTHER) {
        return purpose;
      } else if (isIn(frame, REQUEST_CONTEXTS)) {
        initializes = false;
      } else if (!isMachinery(frame) && !isContainer(frame)) {
        if (BeanMethods.isConfigSetter(frame)) {
          return Purpose.REFRESH;
        }
        initializes |= BeanMethods.initializes(frame);
      } else {
        // Quarkus also injects a constructor without @Inject. It calls it from a generated class.
        initializes |=
            frame.getClassName().endsWith("_Bean") && frame.getMethodName().equals("create");
      }
    }
    return initializes ? Purpose.ONCE : Purpose.OTHER;
  }

  /** Finds the caller of the current lookup by walking the stack, which takes some microseconds. */
  static Caller find() {
    List<StackFrame> stack = stack();
    // Find the outermost call of a Config; the frames above it are interceptors, sources and
    // converters.
    int entry = stack.size() - 1;
    while (entry > 0 && !Config.class.isAssignableFrom(stack.get(entry).getDeclaringClass())) {
      entry--;
    }
    List<StackFrame> inner = stack.subList(0, entry + 1);
    List<StackFrame> outer = stack.subList(entry, stack.size());
    List<StackFrame> callers =
        outer.stream()
            .filter(frame -> !isMachinery(frame) && !isContainer(frame))
            .limit(2)
            .toList();
    return new Caller(
        purpose(inner, outer, callers),
        callers,
        inner.stream().anyMatch(frame -> isIn(frame, "io.smallrye.common.expression.")));
  }

  private static Purpose purpose(
      List<StackFrame> inner, List<StackFrame> outer, List<StackFrame> callers) {
    int caller = callers.isEmpty() ? outer.size() : outer.indexOf(callers.get(0));
    List<StackFrame> between = outer.subList(0, caller);
    if (callers.isEmpty()
        || isIn(callers.get(0), CHECKS)
        || inner.stream().anyMatch(Caller::lists)) {
      return between.stream().anyMatch(Caller::injects) ? Purpose.INJECTION : Purpose.CHECK;
    }
    // Check whether the lookup builds a config mapping. The frames of SmallRye's mapping code can
    // be above the Config's own frames ("inner") or below them ("outer"). The latter happens in
    // earlier SmallRye releases, where the class generated for a mapping calls the Config.
    if (inner.stream().anyMatch(Caller::maps) || outer.stream().anyMatch(Caller::maps)) {
      return Purpose.MAPPING;
    }
    boolean byContainer = false;
    boolean byProvider = false;
    for (StackFrame frame : between) {
      if (frame.getMethodName().startsWith("validate") || isCheckOfQuarkus(frame)) {
        return Purpose.CHECK;
      }
      if (!byProvider && injects(frame)) {
        return Purpose.INJECTION;
      }
      byContainer |= isContainer(frame);
      byProvider |= isContainer(frame) && frame.getClassName().endsWith(".InstanceImpl");
    }
    if (outer.get(0).getMethodName().equals("<init>")) {
      // The outermost Config method on the stack is its constructor, as when another config source
      // reads its settings while the Config is being built. Such a lookup happens only once.
      return Purpose.ONCE;
    }
    return (byContainer && !byProvider) || isIn(callers.get(0), "io.quarkus.runtime.generated.")
        ? Purpose.CHECK
        : occasion(outer.subList(caller, outer.size()));
  }

  private static Purpose occasion(List<StackFrame> frames) {
    for (StackFrame frame : frames) {
      if (isIn(frame, "io.holdfast.config.inject.RefreshedBeans")) {
        return Purpose.REFRESH;
      }
      if (isIn(frame, ChangeTeller.class.getName())) {
        return Purpose.RELOAD;
      }
      if (runsOnce(frame)) {
        return Purpose.ONCE;
      }
    }
    return Purpose.OTHER;
  }

  /**
   * Returns whether a frame belongs to code that runs once. This includes servlets, listeners and
   * EJBs, which runtimes start after the CDI container.
   */
  private static boolean runsOnce(StackFrame frame) {
    String method = frame.getMethodName();
    return method.equals("<clinit>")
        || isIn(frame, SHARED_CONTEXTS)
        || Callbacks.of(frame.getDeclaringClass()).contains(method)
        || (method.equals("doStart") && isIn(frame, "io.quarkus.runner.ApplicationImpl"))
        || initializesEjb(frame);
  }

  private static boolean initializesEjb(StackFrame frame) {
    Class<?> type = frame.getDeclaringClass();
    return !isMachinery(frame)
        && !Site.isFramework(type)
        && Callbacks.has(
            type, "jakarta.ejb.Singleton", "jakarta.ejb.Stateless", "jakarta.ejb.MessageDriven")
        && Stream.of(type.getDeclaredMethods())
            .filter(method -> method.getName().equals(frame.getMethodName()))
            .anyMatch(method -> Callbacks.has(method, "jakarta.annotation.PostConstruct"));
  }

  private static boolean isCheckOfQuarkus(StackFrame frame) {
    return isIn(frame, "io.quarkus.") && isIn(frame, CHECKS);
  }

  private static boolean lists(StackFrame frame) {
    return frame.getMethodName().equals("iterateNames")
        || frame.getMethodName().equals("reportUnknown")
        || frame.getMethodName().equals("getPropertyNames");
  }

  private static boolean maps(StackFrame frame) {
    return isIn(
        frame, "io.smallrye.config.ConfigMappingContext", "io.smallrye.config.ConfigMappingLoader");
  }

  private static boolean injects(StackFrame frame) {
    return isIn(frame, INJECTORS);
  }

  private static boolean isMachinery(StackFrame frame) {
    return isIn(frame, MACHINERY)
        || Config.class.isAssignableFrom(frame.getDeclaringClass())
        || ConfigSource.class.isAssignableFrom(frame.getDeclaringClass());
  }

  /**
   * Returns whether a frame belongs to the container, including the class that Quarkus generates
   * for each bean in the bean's package.
   */
  private static boolean isContainer(StackFrame frame) {
    return isIn(frame, CONTAINERS) || frame.getClassName().endsWith("_Bean");
  }

  private static boolean isIn(StackFrame frame, String... prefixes) {
    String name = frame.getClassName();
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a key that is equal for two lookups from the same call site. */
  String key() {
    return frames.stream()
            .map(frame -> frame.getClassName() + "." + frame.getMethodName())
            .collect(Collectors.joining(" "))
        + (frames.size() > 1 ? "@" + frames.get(1).getByteCodeIndex() : "");
  }
}
