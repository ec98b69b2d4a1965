package io.holdfast.driver.shared.internal;

import java.util.List;
import java.util.function.Consumer;

/**
 * Passes the member addresses that a connection has discovered with {@code followMembers} on to a
 * later connection, such as after a restart.
 */
public interface KnownMembers {
  /**
   * Gives the connection the addresses that an earlier one discovered, and registers a listener
   * that can save new ones. Call this on the result of {@code Connection.unwrap}, before the first
   * request.
   *
   * @param earlier the addresses to try if those of the URL fail, each as {@code host:port}
   * @param listener receives the addresses whenever they have changed; it must not block
   */
  void resume(List<String> earlier, Consumer<List<String>> listener);
}
