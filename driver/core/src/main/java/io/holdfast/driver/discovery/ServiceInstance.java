package io.holdfast.driver.discovery;

import io.holdfast.driver.HoldfastException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * One process that provides a service.
 *
 * @param id its unique ID within the service; not empty
 * @param address its host name or IP address; not empty
 * @param port its port, from 1 to 65535
 * @param metadata additional information for its clients
 */
public record ServiceInstance(String id, String address, int port, Map<String, String> metadata) {
  private static final int PORT_MAX = 65535;

  /** Checks the values, and takes an unmodifiable copy of the map. */
  public ServiceInstance {
    metadata = Map.copyOf(metadata);
    if (id.isEmpty() || address.isEmpty()) {
      throw HoldfastException.invalidArgument("a service instance needs an id and an address");
    }
    if (port < 1 || port > PORT_MAX) {
      throw HoldfastException.invalidArgument(
          "the port must be between 1 and " + PORT_MAX + ", but is " + port);
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(id + address + metadata)) {
      throw HoldfastException.invalidArgument(
          "the service instance contains an unpaired surrogate");
    }
  }

  /** Creates an instance without metadata. */
  public static ServiceInstance of(String id, String address, int port) {
    return new ServiceInstance(id, address, port, Map.of());
  }

  /** Returns a copy with the metadata replaced. */
  public ServiceInstance withMetadata(Map<String, String> other) {
    return new ServiceInstance(id, address, port, other);
  }
}
