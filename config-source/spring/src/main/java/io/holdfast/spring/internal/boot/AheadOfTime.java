package io.holdfast.spring.internal.boot;

import io.holdfast.spring.HoldfastConfig;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Supports Spring's AOT processing, which evaluates conditions during the build. The build reads no
 * store and cannot know whether the deployment has one, so it assumes that it does.
 */
final class AheadOfTime {
  private AheadOfTime() {}

  static boolean isProcessing() {
    return Boolean.getBoolean("spring.aot.processing");
  }

  /**
   * Prepares a context that has no store for Spring's ahead-of-time (AOT) processing. During the
   * AOT build, this registers a dummy {@code HoldfastConfig}, so that code is generated for the
   * beans that are conditional on a store. At run time, it removes those beans again, because there
   * is no store to inject.
   */
  static void prepare(ConfigurableListableBeanFactory factory) {
    if (isProcessing()) {
      // Register the dummy as a singleton, without a bean definition. Bean conditions then find it,
      // but AOT processing generates no code for it.
      factory.registerSingleton(
          Instance.BEAN_NAME,
          Proxy.newProxyInstance(
              HoldfastConfig.class.getClassLoader(),
              new Class<?>[] {HoldfastConfig.class},
              (proxy, method, arguments) -> {
                throw new IllegalStateException(
                    "the store is not read during AOT processing; use HoldfastConfig only at run time");
              }));
    } else if (AotDetector.useGeneratedArtifacts()
        && factory instanceof BeanDefinitionRegistry registry) {
      Stream.of(factory.getBeanDefinitionNames())
          .filter(
              name -> name.startsWith("holdfast") && needsStore(factory.getBeanDefinition(name)))
          .forEach(registry::removeBeanDefinition);
    }
  }

  private static boolean needsStore(BeanDefinition definition) {
    Method method =
        definition instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
    return method != null && List.of(method.getParameterTypes()).contains(SpringStore.class);
  }
}
