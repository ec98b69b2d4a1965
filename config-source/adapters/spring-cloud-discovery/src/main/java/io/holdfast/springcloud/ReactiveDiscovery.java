package io.holdfast.springcloud;

import io.holdfast.adapters.internal.ServiceLists;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The reactive form of {@link BlockingDiscovery}. */
final class ReactiveDiscovery implements ReactiveDiscoveryClient {
  private final ServiceLists lists;

  ReactiveDiscovery(ServiceLists lists) {
    this.lists = lists;
  }

  @Override
  public String description() {
    return "Holdfast";
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return Mono.fromFuture(() -> lists.instances(service))
        .flatMapIterable(listed -> BlockingDiscovery.convert(service, listed));
  }

  @Override
  public Flux<String> getServices() {
    return Mono.fromCallable(lists::names)
        .subscribeOn(Schedulers.boundedElastic())
        .flatMapIterable(names -> names);
  }
}
