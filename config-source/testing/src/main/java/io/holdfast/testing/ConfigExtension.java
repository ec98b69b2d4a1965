package io.holdfast.testing;

import java.lang.reflect.AnnotatedElement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** Writes the properties of {@link WithConfig} to the store, and removes them afterwards. */
final class ConfigExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  /**
   * Writes the class's properties before the application starts, so there is nothing to wait for.
   */
  @Override
  public void beforeAll(ExtensionContext context) {
    putOfClass(context.getRequiredTestClass());
  }

  static void putOfClass(Class<?> test) {
    TestStore.running().ifPresent(store -> put(store, of(Optional.of(test))));
  }

  private static void await(
      ExtensionContext context, long revision, Map<String, String> properties) {
    if (!StoreExtension.isUsedBySpring() || !SpringTestStore.await(context, revision, properties)) {
      ConfigAwaiter.await(revision, properties);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    TestStore store =
        TestStore.running()
            .orElseThrow(
                () ->
                    new ExtensionConfigurationException(
                        "@WithConfig needs a test store: add @HoldfastTest to the class, or"
                            + " holdfast-quarkus to a Quarkus application"));
    Map<String, String> properties = of(context.getTestClass());
    properties.putAll(of(context.getTestMethod()));
    await(context, put(store, properties), properties);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    TestStore store = TestStore.running().orElseThrow();
    Map<String, String> ofClass = of(context.getTestClass());
    Map<String, String> ofMethod = of(context.getTestMethod());
    ofMethod.keySet().removeAll(ofClass.keySet());
    await(context, delete(store, ofMethod), Map.of());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    TestStore.running().ifPresent(store -> delete(store, of(context.getTestClass())));
  }

  private static long put(TestStore store, Map<String, String> properties) {
    long revision = 0;
    for (Map.Entry<String, String> property : properties.entrySet()) {
      revision = store.put(key(property.getKey()), property.getValue());
    }
    return revision;
  }

  private static long delete(TestStore store, Map<String, String> properties) {
    long revision = 0;
    for (String name : properties.keySet()) {
      revision = store.delete(key(name));
    }
    return revision;
  }

  /** Returns a key in the layer shared by all applications, so tests need no application name. */
  private static String key(String name) {
    return "config/application/" + name;
  }

  private static Map<String, String> of(Optional<? extends AnnotatedElement> element) {
    Map<String, String> properties = new LinkedHashMap<>();
    element.ifPresent(
        annotated ->
            AnnotationSupport.findRepeatableAnnotations(annotated, WithConfig.class)
                .forEach(property -> properties.put(property.name(), property.value())));
    return properties;
  }
}
