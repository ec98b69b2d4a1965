package io.holdfast.config.inject;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.lang.model.AnnotationInfo;
import jakarta.enterprise.lang.model.AnnotationTarget;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.enterprise.lang.model.declarations.MethodInfo;
import jakarta.enterprise.lang.model.types.Type;
import jakarta.inject.Inject;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Inspects classes at build time through the CDI language model, where reflection is unavailable.
 */
final class BeanModel {
  private static final Set<String> QUALIFIERS =
      Set.of(ConfigProperty.class.getName(), ConfigProperties.class.getName());

  /**
   * Matches the platform's own packages, which are not examined. Examining them would also make the
   * build warn about every optional class that they refer to.
   */
  private static final Pattern PLATFORM =
      Pattern.compile(
          "(java|jakarta|org\\.eclipse\\.microprofile|io\\.smallrye|io\\.vertx"
              + "|io\\.quarkus(?!\\.(sample|workshop)))\\..*");

  private BeanModel() {}

  static boolean isExamined(ClassInfo type) {
    return !type.isInterface() && !type.isAnnotation() && !PLATFORM.matcher(type.name()).matches();
  }

  /**
   * Returns whether the class has or inherits a field or initializer method that can be updated
   * live.
   */
  static boolean hasLiveMembers(ClassInfo type) {
    return ifComplete(type::fields).stream()
            .anyMatch(
                field ->
                    isQualified(field.annotations())
                        || (field.hasAnnotation(Inject.class) && isMapping(field.type())))
        || ifComplete(type::methods).stream()
            .filter(method -> method.hasAnnotation(Inject.class))
            .anyMatch(BeanModel::takesConfiguration);
  }

  static boolean hasConfiguredConstructor(ClassInfo type) {
    return type.constructors().stream().anyMatch(BeanModel::takesConfiguration);
  }

  /**
   * Returns whether a class reads configuration once, at startup: an annotation refers to a
   * property, or an observer method has a configuration parameter.
   */
  static boolean readsAtStartup(ClassInfo type) {
    Collection<MethodInfo> methods = ifComplete(type::methods);
    return methods.stream()
            .filter(
                method ->
                    method.parameters().stream().anyMatch(one -> one.hasAnnotation(Observes.class)))
            .anyMatch(BeanModel::takesConfiguration)
        || annotationsWithProperties(type).findAny().isPresent();
  }

  /**
   * Returns whether a Quarkus annotation on the class refers to a property. Quarkus also resolves
   * them on classes that are not beans, as with {@code @SecureField}.
   */
  static boolean hasQuarkusExpression(ClassInfo type) {
    return annotationsWithProperties(type).anyMatch(one -> one.name().startsWith("io.quarkus."));
  }

  private static Stream<AnnotationInfo> annotationsWithProperties(ClassInfo type) {
    return Stream.of(List.of(type), ifComplete(type::fields), ifComplete(type::methods))
        .<AnnotationTarget>flatMap(Collection::stream)
        .flatMap(target -> annotations(target).stream())
        .filter(one -> !AnnotationProperties.in(one.name(), one.toString()).isEmpty());
  }

  private static boolean takesConfiguration(MethodInfo method) {
    return method.parameters().stream()
        .anyMatch(one -> isQualified(one.annotations()) || isMapping(one.type()));
  }

  static boolean isQualified(Collection<AnnotationInfo> annotations) {
    return annotations.stream().anyMatch(annotation -> isOneOf(annotation, QUALIFIERS));
  }

  /**
   * Returns whether a type is one of the application's {@code @ConfigMapping} interfaces. Quarkus's
   * own are excluded, because it reads them only at startup.
   */
  static boolean isMapping(Type type) {
    if (!type.isClass()) {
      return false;
    }
    List<String> annotations =
        // Read annotations only from interfaces. A config mapping is always an interface, and
        // Quarkus 3.15 fails when asked for the annotations of java.lang.Object.
        ifComplete(
                () ->
                    Stream.of(type.asClass().declaration())
                        .filter(ClassInfo::isInterface)
                        .flatMap(one -> annotations(one).stream())
                        .toList())
            .stream()
            .map(AnnotationInfo::name)
            .toList();
    return annotations.contains(Mappings.ANNOTATION) && !annotations.contains(Mappings.OF_QUARKUS);
  }

  /** Whether a container can create instances: not abstract, and not an inner class. */
  static boolean isInstantiable(ClassInfo type) {
    return type.isPlainClass()
        && !type.isAbstract()
        && (!type.name().contains("$") || Modifier.isStatic(type.modifiers()));
  }

  /** The names of all interfaces that the class implements. */
  static Set<String> interfaceNames(ClassInfo type) {
    Set<String> names = new HashSet<>();
    for (ClassInfo parent :
        ifComplete(
            () -> {
              List<ClassInfo> parents = new ArrayList<>(type.superInterfacesDeclarations());
              Optional.ofNullable(type.superClassDeclaration()).ifPresent(parents::add);
              return parents.stream()
                  .filter(one -> !one.name().equals(Object.class.getName()))
                  .toList();
            })) {
      if (parent.isInterface()) {
        names.add(parent.name());
      }
      names.addAll(interfaceNames(parent));
    }
    return names;
  }

  /** Returns the annotations on the class and its methods, including their meta-annotations. */
  static Set<String> annotationNames(ClassInfo type) {
    Set<String> names = new HashSet<>();
    addAnnotations(type, names);
    ifComplete(type::methods).forEach(one -> addAnnotations(one, names));
    return names;
  }

  /** Returns the annotations on the class's static methods, including their meta-annotations. */
  static Set<String> staticAnnotationNames(ClassInfo type) {
    Set<String> names = new HashSet<>();
    ifComplete(type::methods).stream()
        .filter(MethodInfo::isStatic)
        .forEach(method -> addAnnotations(method, names));
    return names;
  }

  private static void addAnnotations(AnnotationTarget target, Set<String> names) {
    for (AnnotationInfo annotation : annotations(target)) {
      if (!annotation.name().startsWith("java.") && names.add(annotation.name())) {
        addAnnotations(annotation.declaration(), names);
      }
    }
  }

  /** The interceptor bindings of an interceptor. */
  static Set<String> bindings(ClassInfo interceptor) {
    return annotations(interceptor).stream()
        .map(AnnotationInfo::name)
        .filter(name -> !name.startsWith("jakarta.interceptor."))
        .filter(name -> !name.equals(Priority.class.getName()))
        .filter(name -> !name.equals(Dependent.class.getName()))
        .collect(Collectors.toSet());
  }

  static boolean isOneOf(AnnotationInfo annotation, Set<String> names) {
    return isPresent(annotation) && names.contains(annotation.name());
  }

  /**
   * Returns the annotations of a declaration, except those whose class is absent, which the JVM
   * ignores too.
   */
  private static List<AnnotationInfo> annotations(AnnotationTarget target) {
    return ifComplete(target::annotations).stream().filter(BeanModel::isPresent).toList();
  }

  private static boolean isPresent(AnnotationInfo annotation) {
    try {
      return annotation.declaration() != null;
    } catch (IllegalStateException classIsAbsent) {
      // The annotation's class is not on the class path. Skip the annotation: Quarkus's CDI
      // language model cannot even return its name.
      return false;
    }
  }

  /**
   * Runs a query on the CDI language model, such as for the annotations of a class. Returns an
   * empty collection if the query needs a class that is not on the class path, such as one of an
   * optional library.
   */
  static <T> Collection<T> ifComplete(Supplier<? extends Collection<T>> question) {
    try {
      return question.get();
    } catch (NullPointerException classIsAbsent) {
      // Quarkus's CDI language model throws a NullPointerException if a class is not on the class
      // path.
      return List.of();
    }
  }
}
