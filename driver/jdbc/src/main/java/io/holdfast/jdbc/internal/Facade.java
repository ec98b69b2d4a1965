package io.holdfast.jdbc.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A dynamic proxy for a JDBC object. It sends a few methods to the driver's own implementation, and
 * all others to the object of the embedded H2 engine.
 *
 * <p>JDBC's interfaces have hundreds of methods, of which few need their own implementation.
 */
final class Facade implements InvocationHandler {
  /** A call to the SQL engine. */
  interface Call<T> {
    T run() throws SQLException;
  }

  /**
   * The base class for the methods that are not delegated to the engine. Each public method
   * overrides the JDBC method with the same name and parameters.
   */
  abstract static class Own {
    private Object self;

    /**
     * Returns the JDBC object that the application sees, such as its {@code Connection}: the
     * dynamic proxy that forwards calls to this object.
     */
    final <T> T self(Class<T> type) {
      return type.cast(self);
    }

    /** Called before every method of the proxy; throws to reject the call. */
    void before(Method method) throws SQLException {}

    /** Runs a call that is delegated to the engine. */
    Object around(Call<Object> call) throws SQLException {
      return call.run();
    }

    /**
     * Returns an object of the given type for JDBC's {@code unwrap} to return, or empty if this
     * class offers none.
     */
    <T> Optional<T> as(Class<T> type) {
      return Optional.empty();
    }
  }

  private record Key(Class<?> own, Method method) {}

  private static final Map<Key, Optional<Method>> KNOWN = new ConcurrentHashMap<>();

  private final Object engine;
  private final Own own;

  private Facade(Object engine, Own own) {
    this.engine = engine;
    this.own = own;
  }

  /**
   * Creates the JDBC object that the application sees, as a dynamic proxy.
   *
   * @param type the JDBC interface, such as {@code Connection}
   * @param engine the embedded H2 engine's object, which handles all calls that {@code own} does
   *     not
   * @param own implements the methods that the driver handles itself
   */
  static <T> T of(Class<T> type, T engine, Own own) {
    Object proxy =
        Proxy.newProxyInstance(
            Facade.class.getClassLoader(), new Class<?>[] {type}, new Facade(engine, own));
    own.self = proxy;
    return type.cast(proxy);
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        default -> own.toString();
      };
    }
    if (method.getDeclaringClass() == Wrapper.class) {
      return view(method, (Class<?>) arguments[0]);
    }
    own.before(method);
    Optional<Method> answering = KNOWN.computeIfAbsent(new Key(own.getClass(), method), this::find);
    try {
      return answering.isPresent()
          ? call(answering.get(), own, arguments)
          : own.around(() -> call(method, engine, arguments));
    } catch (SQLException failure) {
      throw ApplicationH2.exceptionOf(failure);
    }
  }

  private Object view(Method method, Class<?> type) throws SQLException {
    Optional<?> view = type.isInstance(own.self) ? Optional.of(own.self) : own.as(type);
    if (method.getName().equals("isWrapperFor")) {
      return view.isPresent();
    }
    return view.orElseThrow(() -> SqlFailures.notSupported("cannot unwrap to " + type.getName()));
  }

  private Optional<Method> find(Key key) {
    try {
      return Optional.of(
          key.own().getMethod(key.method().getName(), key.method().getParameterTypes()));
    } catch (NoSuchMethodException leftToTheEngine) {
      return Optional.empty();
    }
  }

  private static Object call(Method method, Object target, Object[] arguments) throws SQLException {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof SQLException refused) {
        throw refused;
      }
      if (thrown.getCause() instanceof RuntimeException unexpected) {
        throw unexpected;
      }
      throw (Error) thrown.getCause();
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
