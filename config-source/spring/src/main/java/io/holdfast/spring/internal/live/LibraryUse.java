package io.holdfast.spring.internal.live;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Decides which properties of a library's {@code @ConfigurationProperties} bean take effect when
 * its fields are set. In doubt, a property requires a restart. Only the thread that applies changes
 * uses it.
 */
final class LibraryUse {
  /**
   * The normalized property names that Spring is known to read at each use, or when Spring Cloud
   * Gateway reloads its routes. They are listed because bytecode analysis cannot follow Spring's
   * indirect wiring.
   */
  private static final Pattern READ_AGAIN_BY_SPRING =
      Pattern.compile(
          """
      ( spring.cloud.gateway.server.webflux.
          ( routes | defaultfilters | failonroutedefinitionerror | streamingmediatypes
          | globalcors.corsconfigurations | filter.secureheaders | filter.removehopbyhop
          | httpclient.responsetimeout
          | xforwarded.(for|host|port|proto|prefix)(enabled|append) )
      | spring.cloud.gateway.server.webmvc.routes(map)?
      | spring.cloud.discovery.client.simple.instances
      | spring.cloud.loadbalancer.(hint | retry.(maxretries\\w+ | retryonalloperations))
      | (server|spring.web).error.include(message|stacktrace|bindingerrors|path)
      )\\b.*
      """,
          Pattern.COMMENTS);

  /**
   * Matches the Eureka properties that take effect when Eureka's refresh-scoped beans are
   * recreated. Those of the zone and region are excluded, because the load balancer keeps the zone
   * that it has read.
   */
  private static final Pattern OF_EUREKA =
      Pattern.compile("eureka\\.(?!instance.metadatamap.zone|client.(availabilityzones|region)).*");

  /** The one entry of Eureka's metadata that needs a restart. */
  static final String EUREKA_ZONE = "eureka.instance.metadata-map.zone";

  /**
   * Matches the Resilience4j properties that always need a restart. Spring Cloud's circuit breaker
   * factories read them only once, even if the Resilience4j registry is recreated.
   */
  private static final Pattern KEPT_BY_SPRING =
      Pattern.compile("resilience4j\\.(circuitbreaker|timelimiter|\\w*bulkhead)\\.configs\\..*");

  private final BeanTracker beans;
  private final String name;
  private final Object bean;
  private final Class<?> type;
  private final Rebinding rebinding;

  /**
   * A bytecode analysis that finds which fields of the library's properties bean are read during
   * startup. It is separate from the application's {@link StartupCode}, because it must also
   * analyze the library's classes.
   */
  private final StartupCode code = new StartupCode(new Lookups());

  private final Map<String, StartupRead> users = new HashMap<>();

  LibraryUse(BeanTracker beans, String name, Object bean, Rebinding rebinding) {
    this.beans = beans;
    this.name = name;
    this.bean = bean;
    this.type = ClassUtils.getUserClass(bean);
    this.rebinding = rebinding;
  }

  /**
   * Whether a property is known to take effect without a restart.
   *
   * @param recreates whether a refresh-scoped bean uses its properties bean
   */
  static boolean isKnownAsLive(String uniform, boolean recreates) {
    return READ_AGAIN_BY_SPRING.matcher(uniform).matches()
        || (recreates && OF_EUREKA.matcher(uniform).matches());
  }

  static boolean hasScopedUser(BeanTracker beans, String name) {
    return Stream.of(beans.factory.getDependentBeans(name)).anyMatch(user -> isScoped(beans, user));
  }

  private boolean isSprings() {
    return type.getName().startsWith("org.springframework.");
  }

  private static boolean isScoped(BeanTracker beans, String user) {
    return beans.definition(user).filter(one -> "refresh".equals(one.getScope())).isPresent();
  }

  /**
   * Returns one {@link StartupRead} for each bean or child context that uses the library's
   * {@code @ConfigurationProperties} bean, and so may still hold its earlier values.
   *
   * @param beforeChange the stored values before the current change, which a newly found bean is
   *     assumed to hold
   * @param title how messages name the code that holds the values
   */
  List<StartupRead> users(Values beforeChange, String title) {
    for (String user : beans.factory.getDependentBeans(name)) {
      if (!isScoped(beans, user)) {
        users.putIfAbsent(user, new StartupRead(title, beforeChange));
      }
    }
    List<StartupRead> all = new ArrayList<>(users.values());
    if (type.getName().matches("org\\.springframework\\.cloud\\..*(loadbalancer|openfeign).*")) {
      beans
          .updater
          .refresh()
          .childStarts
          .forEach(values -> all.add(new StartupRead(title, values)));
    }
    return all;
  }

  /**
   * Returns whether a change of a library's property takes effect without a restart, once it is
   * copied into the library's {@code @ConfigurationProperties} bean.
   *
   * @param uniform the property's normalized name
   * @param fields the fields of that bean that the property may change
   */
  boolean takesEffect(String uniform, List<Field> fields) {
    List<String> all = List.of(beans.factory.getDependentBeans(name));
    List<String> lasting = all.stream().filter(user -> !isScoped(beans, user)).toList();
    boolean recreates = lasting.size() < all.size();
    boolean known = isKnownAsLive(uniform, recreates) || (recreates && lasting.isEmpty());
    if ((!known && isSprings()) || KEPT_BY_SPRING.matcher(uniform).matches()) {
      return false;
    }
    examineSingletons();
    return (known
            || (lasting.stream().allMatch(this::isExamined)
                && (recreates || lasting.stream().anyMatch(this::readsLater))
                && fields.stream().allMatch(field -> code.isOwn(field.getDeclaringClass()))))
        && fields.stream()
            .flatMap(field -> code.readersOf(field).stream())
            .allMatch(read -> rebinding.repeats(read) || (known && !read.certain()));
  }

  private void examineSingletons() {
    code.changeEvents.addAll(beans.code.changeEvents);
    if (!isSprings()) {
      code.addSources(Set.of(type));
    }
    code.addPackageOf(type);
    for (String other : beans.factory.getBeanDefinitionNames()) {
      singleton(other)
          .map(ClassUtils::getUserClass)
          .ifPresent(
              otherType -> {
                List<Class<?>> own =
                    Stream.<Class<?>>of(otherType, creator(other, otherType))
                        .filter(beans.code::isOwn)
                        .toList();
                own.forEach(code::addPackageOf);
                if (!isSprings() || !own.isEmpty() || other.equals(name)) {
                  code.add(otherType, beans.definition(other), beans.updater.source().current());
                }
              });
    }
    code.examineNewBeans();
  }

  private Optional<Object> singleton(String user) {
    return Optional.of(user)
        .filter(beans.factory::containsSingleton)
        .map(beans.factory::getSingleton)
        .map(Instances::withoutProxies);
  }

  private Class<?> creator(String user, Class<?> userType) {
    return beans
        .definition(user)
        .map(RootBeanDefinition::getResolvedFactoryMethod)
        .<Class<?>>map(Method::getDeclaringClass)
        .orElse(userType);
  }

  /**
   * Returns whether bytecode analysis can tell which fields of the library's
   * {@code @ConfigurationProperties} bean another bean reads.
   *
   * <p>If the other bean keeps a reference to the properties bean, its class must be among the
   * analyzed classes. If it keeps none, the library itself must have created it, because
   * application code may have passed the properties on to code that is not analyzed.
   *
   * @param user the name of the other bean, which depends on the properties bean
   */
  private boolean isExamined(String user) {
    return singleton(user)
        .filter(
            one -> {
              Class<?> creator = creator(user, one.getClass());
              return holdsBean(one)
                  ? code.isOwn(one.getClass())
                  : code.isOwn(creator) && !beans.code.isOwn(creator);
            })
        .isPresent();
  }

  private boolean readsLater(String user) {
    return singleton(user)
        .filter(this::holdsBean)
        .filter(one -> !AnnotatedElementUtils.hasAnnotation(one.getClass(), Configuration.class))
        .isPresent();
  }

  private boolean holdsBean(Object user) {
    return Fields.of(user.getClass()).stream()
        .anyMatch(field -> ReflectionUtils.getField(field, user) == bean);
  }
}
