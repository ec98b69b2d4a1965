package io.holdfast.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives a test its {@link TestStore} parameter. {@link HoldfastTest} registers it, and JUnit finds
 * it by itself where extensions are detected automatically, as under {@code @QuarkusTest}.
 */
public final class TestStoreResolver implements ParameterResolver {
  /** Called by JUnit. */
  public TestStoreResolver() {}

  /** By name: under Quarkus, the test's class loader may not be that of this extension. */
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType().getName().equals(TestStore.class.getName());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    String endpoint =
        TestStore.running()
            .orElseThrow(
                () ->
                    new ParameterResolutionException(
                        "a TestStore parameter needs a test store: add @HoldfastTest to the class, or"
                            + " holdfast-quarkus to a Quarkus application"))
            .endpoint();
    try {
      return parameter.getParameter().getType().getConstructor(String.class).newInstance(endpoint);
    } catch (ReflectiveOperationException otherVersion) {
      throw new ParameterResolutionException("cannot create the TestStore", otherVersion);
    }
  }
}
