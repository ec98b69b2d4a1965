package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.springframework.core.convert.support.ConfigurableConversionService;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;

/**
 * A call such as {@code environment.getProperty(name, Integer.class)}: later values must have that
 * type too.
 */
record TypedLookup(Environment environment, String name, Class<?> type) implements Target {
  /**
   * Starts recording typed lookups, such as {@code environment.getProperty(name, Integer.class)}.
   * Spring does not pass the requested type to a property source. So this wraps the environment's
   * conversion service, which Spring calls with that type right after the lookup.
   */
  static void observe(BeanTracker beans) {
    ConfigurableEnvironment environment = beans.context().getEnvironment();
    ConfigurableConversionService conversions = environment.getConversionService();
    StorePropertySource source = beans.updater.source();
    Values initial = source.current();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("convert")
              && arguments[1] instanceof Class<?> type
              && !type.isInstance("")) {
            Lookups.takeLastName()
                .map(name -> new TypedLookup(environment, name, type))
                .filter(lookup -> !beans.hasTarget(lookup))
                .filter(
                    lookup ->
                        String.valueOf(arguments[0])
                            .equals(
                                source.unrecorded(
                                    () ->
                                        environment.resolvePlaceholders("${" + lookup.name + "}"))))
                .ifPresent(
                    lookup ->
                        beans.updater.created(
                            beans.target(lookup, TypedLookup.class, () -> lookup), initial));
          }
          return ReflectionUtils.invokeMethod(method, conversions, arguments);
        };
    Class<ConfigurableConversionService> service = ConfigurableConversionService.class;
    environment.setConversionService(
        service.cast(
            Proxy.newProxyInstance(service.getClassLoader(), new Class<?>[] {service}, handler)));
  }

  @Override
  public String title() {
    return "Environment.getProperty()";
  }

  /**
   * Returns nothing for the application's schema. Which {@code getProperty} calls have run so far
   * differs between instances of an application, but their schemas must be equal.
   */
  @Override
  public List<Declaration> declarations() {
    return List.of();
  }

  @Override
  public boolean reads(String other) {
    return SpringNames.uniform(name).equals(other);
  }

  @Override
  public void prepare(Update update) {
    update.withNewValues(() -> environment.getProperty(name, type));
  }
}
