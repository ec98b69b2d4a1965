package io.holdfast.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Resolves {@link TestStore} parameters of tests. It is registered by {@link HoldfastTest}, or by
 * JUnit's automatic extension detection, as under {@code @QuarkusTest}.
 */
public final class TestStoreResolver implements ParameterResolver {
  /** Called by JUnit. */
  public TestStoreResolver() {}

  /**
   * Matches the parameter's type by name, because under Quarkus the test may have another class
   * loader. Each class loader may then register its own resolver; only the first one that is asked
   * returns true.
   */
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType().getName().equals(TestStore.class.getName())
        && isFirst(context);
  }

  private boolean isFirst(ExtensionContext context) {
    ExtensionContext.Store store =
        context.getStore(ExtensionContext.Namespace.create(TestStoreResolver.class.getName()));
    if (store.get(context.getUniqueId()) == null) {
      store.put(context.getUniqueId(), this);
    }
    return equals(store.get(context.getUniqueId()));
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
