package io.holdfast.testing;

import io.holdfast.spring.HoldfastConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.test.context.BootstrapWith;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ClassUtils;

/**
 * Starts the store of a {@link HoldfastTest} before Spring loads a context, which may be earlier
 * than JUnit's first callback. Loaded only by Spring's test framework.
 */
final class SpringTestStore implements ContextCustomizerFactory {
  /** Keeps Spring from reusing a cached context that has another store. */
  private record CacheKey(String url) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      // Nothing to customize: the URL is passed as a system property, because the store is opened
      // before the context exists.
    }
  }

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    if (!ClassUtils.isPresent("io.holdfast.spring.HoldfastConfig", test.getClassLoader())
        || !TestContextAnnotationUtils.hasAnnotation(test, HoldfastTest.class)) {
      return null;
    }
    String url = StoreExtension.startForSpring().url();
    ConfigExtension.putOfClass(test);
    return new CacheKey(url);
  }

  /**
   * Waits until the test's application has applied a revision; returns false if it is not a Spring
   * Boot test.
   */
  static boolean await(ExtensionContext test, long revision, Map<String, String> properties) {
    if (!TestContextAnnotationUtils.hasAnnotation(
        test.getRequiredTestClass(), BootstrapWith.class)) {
      return false;
    }
    ApplicationContext context = SpringExtension.getApplicationContext(test);
    HoldfastConfig config = context.getBean(HoldfastConfig.class);
    ConfigAwaiter.until(
        () -> config.revision() >= revision && config.isIdle(),
        () -> "revision " + config.revision());
    Environment environment = context.getEnvironment();
    properties.forEach(
        (name, value) -> {
          if (config.restartRequired().contains(name)) {
            throw new ExtensionConfigurationException(
                "@WithConfig sets "
                    + name
                    + ", which is read only at startup; use @SpringBootTest(properties = ...), or"
                    + " correct holdfast.config.live-properties or holdfast.config.restart-properties");
          } else if (!value.contains("${") && !value.equals(environment.getProperty(name))) {
            throw new ExtensionConfigurationException(
                "@WithConfig sets "
                    + name
                    + " in the store, but "
                    + (config.rejected().isEmpty()
                        ? "another key or property source overrides it"
                        : "the application rejected " + config.rejected()));
          }
        });
    return true;
  }
}
