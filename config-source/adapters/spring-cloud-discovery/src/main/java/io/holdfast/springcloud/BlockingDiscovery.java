package io.holdfast.springcloud;

import io.holdfast.adapters.internal.ServiceLists;
import java.util.HashMap;
import java.util.List;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Finds the instances of the applications that share this one's profile. Thread-safe. */
final class BlockingDiscovery implements DiscoveryClient {
  private final ServiceLists lists;

  BlockingDiscovery(ServiceLists lists) {
    this.lists = lists;
  }

  @Override
  public String description() {
    return "Holdfast";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return convert(service, lists.instances(service).join());
  }

  static List<ServiceInstance> convert(
      String service, List<io.holdfast.driver.discovery.ServiceInstance> listed) {
    return listed.stream()
        .<ServiceInstance>map(
            one ->
                new DefaultServiceInstance(
                    one.id(),
                    service,
                    hostInUri(one.address()),
                    one.port(),
                    ServiceLists.isSecure(one),
                    new HashMap<>(one.metadata())))
        .toList();
  }

  private static String hostInUri(String address) {
    return address.contains(":") && !address.startsWith("[") ? "[" + address + "]" : address;
  }

  @Override
  public List<String> getServices() {
    return lists.names();
  }
}
