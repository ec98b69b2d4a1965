package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.classfile.Callbacks;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Recognizes the stack frames in which a container initializes a bean. Needs no CDI classes. */
final class BeanMethods {
  private static final String INJECT = "jakarta.inject.Inject";

  /** The names of a class's initializers, each with whether it is called again at a change. */
  private static final ClassValue<Map<String, Boolean>> INITIALIZERS =
      new ClassValue<>() {
        @Override
        protected Map<String, Boolean> computeValue(Class<?> type) {
          try {
            return Site.isFramework(type) ? Map.of() : initializersOf(type);
          } catch (LinkageError optionalLibrary) {
            // A container could not inspect this class either, so it is not a bean.
            return Map.of();
          }
        }
      };

  private BeanMethods() {}

  private static Map<String, Boolean> initializersOf(Class<?> type) {
    Map<String, Boolean> found = new HashMap<>();
    if (Stream.of(type.getDeclaredConstructors()).anyMatch(one -> Callbacks.has(one, INJECT))) {
      found.put("<init>", false);
    }
    for (Method method : type.getDeclaredMethods()) {
      if (Callbacks.has(method, INJECT)) {
        found.put(method.getName(), takesOnlyConfiguration(method));
      } else if (Callbacks.has(method, "jakarta.annotation.PostConstruct")) {
        found.put(method.getName(), false);
      }
    }
    return found;
  }

  private static boolean takesOnlyConfiguration(Executable method) {
    return method.getParameterCount() > 0
        && Stream.of(method.getParameters()).allMatch(BeanMethods::isConfiguration);
  }

  private static boolean isConfiguration(Parameter parameter) {
    return Callbacks.has(parameter.getType(), "io.smallrye.config.ConfigMapping")
        || Callbacks.has(
            parameter,
            "org.eclipse.microprofile.config.inject.ConfigProperty",
            "org.eclipse.microprofile.config.inject.ConfigProperties");
  }

  /** Returns whether the frame is an {@code @Inject} method that is called again at a change. */
  static boolean isConfigSetter(StackFrame frame) {
    return INITIALIZERS.get(frame.getDeclaringClass()).getOrDefault(frame.getMethodName(), false);
  }

  /**
   * Returns whether the frame is an injected constructor or method, or a {@code @PostConstruct}
   * method.
   */
  static boolean initializes(StackFrame frame) {
    return INITIALIZERS.get(frame.getDeclaringClass()).containsKey(frame.getMethodName());
  }
}
