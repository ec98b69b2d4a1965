package io.holdfast.driver.shared.internal;

import java.util.List;
import java.util.function.Consumer;

/** Carries the members that {@code followMembers} has found over to a later connection. */
public interface KnownMembers {
  /**
   * Call this on the result of {@code Connection.unwrap}, before the first request.
   *
   * @param earlier the addresses to try if those of the URL fail, each as {@code host:port}
   * @param listener receives the addresses whenever they have changed; it must not block
   */
  void resume(List<String> earlier, Consumer<List<String>> listener);
}
