package io.holdfast.config.core.classfile;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The methods that a container calls once, as the Jakarta EE and MicroProfile specifications and
 * the interfaces of Spring define them. The types are given by name, since each of them is
 * optional.
 */
public final class Callbacks {
  /** Each line matches the type that declares a method, and the method's name. */
  private static final Pattern ONCE =
      anyOf(
          """
      jakarta.servlet.(Servlet|Filter|jsp.JspPage)#(init|jspInit)
      jakarta.servlet.ServletContextListener#contextInitialized
      jakarta.servlet.ServletContainerInitializer#onStartup
      jakarta.ws.rs.(core.Application|core.Feature|container.DynamicFeature)#.*
      jakarta.websocket.server.ServerApplicationConfig#.*
      jakarta.validation.ConstraintValidator#initialize
      jakarta.ejb.(Session|MessageDriven)Bean#set.*
      jakarta.resource.spi.ResourceAdapter#(start|endpointActivation)
      jakarta.security.auth.message.module.(Client|Server)AuthModule#initialize
      org.eclipse.microprofile.openapi.(OASModelReader|OASFilter)#.*
      org.eclipse.microprofile.rest.client.spi.RestClient(Builder)?Listener#.*
      org.eclipse.microprofile.reactive.messaging.spi.(Incoming|Outgoing)ConnectorFactory#.*
      io.micrometer.core.instrument.binder.MeterBinder#bindTo
      org.springframework.beans.factory.(InitializingBean|SmartInitializingSingleton|FactoryBean)#.*
      org.springframework.(beans|context).*(PostProcessor|Lifecycle)#(?!stop|isRunning).*
      org.springframework.boot.(ApplicationRunner|CommandLineRunner)#run
      org.springframework.*(Application|Servlet)ContextInitializer#.*
      org.springframework.web.*#init(Filter|Servlet)Bean
      org.springframework.*(Aware#set|(Configurer|Customizer|Registrar|ConfigurationSupport)#).*
      """);

  /**
   * The APIs whose one-time callbacks this package lists. Their other callbacks run for each use.
   */
  private static final Pattern KNOWN =
      anyOf(
          """
      (javax?|jakarta|kotlin|reactor|io.micrometer|io.vertx|io.quarkus|io.smallrye)[.].*
      org.(eclipse.microprofile|springframework|slf4j)[.].*
      """);

  private static final ClassValue<Set<String>> NAMES =
      new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
          return supertypes(type).flatMap(Callbacks::declaredBy).collect(Collectors.toSet());
        }
      };

  private Callbacks() {}

  /** Returns the names of the callbacks that a class implements or inherits. */
  public static Set<String> of(Class<?> type) {
    return NAMES.get(type);
  }

  private static Stream<String> declaredBy(Class<?> type) {
    try {
      return Stream.of(type)
          .filter(
              one ->
                  one.getName()
                      .matches(
                          "(jakarta|org.eclipse.microprofile|org.springframework|io.micrometer).*"))
          .flatMap(one -> Stream.of(one.getDeclaredMethods()).map(Method::getName))
          .filter(name -> ONCE.matcher(type.getName() + "#" + name).matches());
    } catch (NoClassDefFoundError optionalLibrary) {
      return Stream.empty();
    }
  }

  /** Whether it is known when the library of this class calls the application. */
  public static boolean isKnown(String className) {
    return KNOWN.matcher(className).matches();
  }

  /** Whether an element has one of the annotations with these class names. */
  public static boolean has(AnnotatedElement element, String... annotations) {
    return Stream.of(element.getDeclaredAnnotations())
        .anyMatch(one -> List.of(annotations).contains(one.annotationType().getName()));
  }

  /** Returns a type with all its superclasses and interfaces. */
  public static Stream<Class<?>> supertypes(Class<?> type) {
    Stream<Class<?>> direct =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), direct.flatMap(Callbacks::supertypes)).distinct();
  }

  /** Matches any of the lines. The first must not start with a package that the jar relocates. */
  static Pattern anyOf(String lines) {
    return Pattern.compile(lines.strip().replace('\n', '|'));
  }
}
