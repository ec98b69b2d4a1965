package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** A proxy for a shared connection, which prevents one user from closing it for the others. */
final class BorrowedConnection implements InvocationHandler {
  private final Connection connection;
  private final Optional<Runnable> giveBack;
  private final AtomicBoolean returned = new AtomicBoolean();

  private BorrowedConnection(Connection connection, Optional<Runnable> giveBack) {
    this.connection = connection;
    this.giveBack = giveBack;
  }

  /** Returns a view of the connection whose {@code close} has no effect. */
  static Connection unclosable(Connection connection) {
    return proxy(new BorrowedConnection(connection, Optional.empty()));
  }

  /**
   * Returns a view of the connection whose {@code close} affects only that view.
   *
   * @param giveBack run once, when the view is closed
   */
  static Connection returnable(Connection connection, Runnable giveBack) {
    return proxy(new BorrowedConnection(connection, Optional.of(giveBack)));
  }

  private static Connection proxy(BorrowedConnection handler) {
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass() == Object.class) {
      return method.getName().equals("equals")
          ? proxy == arguments[0]
          : method.invoke(connection, arguments);
    }
    if (method.getName().equals("close")) {
      if (giveBack.isPresent() && returned.compareAndSet(false, true)) {
        giveBack.get().run();
      }
      return null;
    }
    if (returned.get()) {
      throw new HoldfastException(ErrorState.CONNECTION_CLOSED, "the connection is closed");
    }
    try {
      return method.invoke(connection, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }
}
