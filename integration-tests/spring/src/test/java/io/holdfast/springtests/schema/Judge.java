package io.holdfast.springtests.schema;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.task.TaskExecutionProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * The shop on plain Spring, without the starter: it accepts the values with which its beans can be
 * created.
 */
final class Judge implements AutoCloseable {
  private static final String STORE = "store";

  /** By the first segment of the names that they read. */
  private static final Map<String, List<Class<?>>> BEANS =
      Map.of(
          "one",
          List.of(Shop.Scalars.class),
          "many",
          List.of(Shop.Containers.class),
          "pool",
          List.of(Shop.Pool.class),
          "strict",
          List.of(Shop.Strict.class),
          "custom",
          List.of(Shop.Custom.class),
          "value",
          List.of(Shop.Injected.class),
          "job",
          List.of(Shop.Jobs.class),
          "spring",
          List.of(TaskExecutionProperties.class),
          "other",
          List.of(Shop.Scalars.class, Shop.Injected.class, TaskExecutionProperties.class));

  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  Judge() {
    ConfigurableEnvironment environment = environment();
    environment.getPropertySources().addLast(new MapPropertySource(STORE, Map.of()));
    addFile(environment);
    RandomValuePropertySource.addToEnvironment(environment);
    ConfigurationPropertySources.attach(environment);
    context.setEnvironment(environment);
    context.getBeanFactory().setConversionService(new ApplicationConversionService());
    context.register(Shop.class);
    context.addBeanFactoryPostProcessor(
        beans -> {
          BEANS.values().stream()
              .flatMap(List::stream)
              .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
              .forEach(
                  name -> beans.getBeanDefinition(name).setScope(BeanDefinition.SCOPE_PROTOTYPE));
          beans.clearMetadataCache();
        });
    context.refresh();
  }

  static ConfigurableEnvironment environment() {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(
            name,
            new SystemEnvironmentPropertySource(
                name, Map.of("ONE_FROMENV", "1", "VALUE_FROM_ENV", "1", "MANY_FROMENV_0", "1")));
    return environment;
  }

  static void addFile(ConfigurableEnvironment environment) {
    environment
        .getPropertySources()
        .addLast(
            new OriginTrackedMapPropertySource(
                "file",
                Map.of(
                    "value.inFile",
                    "7",
                    "one.derived",
                    "${other.base:1}",
                    "spring.task.execution.pool.max-size",
                    "${other.threads:9}",
                    "db.password",
                    "${db.hidden-word:hunter2}")));
  }

  boolean accepts(Map<String, String> stored, Set<String> changed) {
    context
        .getEnvironment()
        .getPropertySources()
        .replace(STORE, new MapPropertySource(STORE, new TreeMap<>(stored)));
    try {
      changed.stream()
          .flatMap(
              name ->
                  BEANS.get(name.substring(0, name.indexOf('.')).toLowerCase(Locale.ROOT)).stream())
          .distinct()
          .forEach(type -> context.getBeanFactory().destroyBean(context.getBean(type)));
      return true;
    } catch (BeansException rejected) {
      return false;
    }
  }

  @Override
  public void close() {
    context.close();
  }
}
