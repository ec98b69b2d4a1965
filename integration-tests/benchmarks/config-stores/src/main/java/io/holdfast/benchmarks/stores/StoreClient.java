package io.holdfast.benchmarks.stores;

import java.util.Map;
import java.util.function.Consumer;

/** What an application and its operator do with a store's Java client. Thread-safe. */
interface StoreClient extends AutoCloseable {
  /** Stores the properties of a new application. */
  void create(String application, Map<String, String> properties) throws Exception;

  /** Reads all properties of an application from the server. */
  Map<String, String> load(String application) throws Exception;

  /**
   * Changes one property, and waits for the acknowledgement.
   *
   * @param properties all of the application's new properties, for the stores that keep a document
   */
  void put(String application, String name, Map<String, String> properties) throws Exception;

  /** Opens another connection, and passes each new value of a property to the listener. */
  AutoCloseable listen(String application, String name, Consumer<String> listener) throws Exception;
}
