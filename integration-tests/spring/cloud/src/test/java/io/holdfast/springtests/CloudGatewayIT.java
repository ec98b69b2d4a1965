package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.gateway.config.HttpClientProperties;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaAutoServiceRegistration;
import org.springframework.context.ApplicationEvent;

/** Spring Cloud Gateway, the load balancer and Eureka's client use the store's current values. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class CloudGatewayIT extends CloudApplication {
  private void changeRoutes(String kind) {
    useGateway(kind);
    String route = GATEWAY + kind + ".routes[0].";
    change(
        route + "id=shop",
        route + "uri=" + backendUrl,
        route + "predicates[0]=Path=/shop",
        route + "filters[0]=PrefixPath=/a");
    settings.put("holdfast.config.publish-schema", "true");
    start(Complete.class);
    awaitSchema();
    assertFalse(plansRestart(route + "id", "other"));
    assertTrue(plansRestart("server.compression.enabled", "true"));
    change(route + "filters[0]=PrefixPath=/b");
    refresh();
    assertEquals("/b/shop", get("/shop"));
    change(route + "filters[0]=PrefixPath=/a");
    assertEquals("/a/shop", get("/shop"));
    assertCurrent();

    change(route + "predicates[0]=Pth=/hunter2", route + "filters[0]=PrefixPath=/c");
    assertEquals(1, config().rejected().size());
    assertFalse(get("/actuator/health").contains("hunter2"));
    assertEquals("/a/shop", get("/shop"));
    refresh();
    assertEquals("/a/shop", get("/shop"));
    change(route + "predicates[0]=Path=/shop");
    assertEquals("/c/shop", get("/shop"));
    assertCurrent();

    change(route + "id", route + "uri", route + "predicates[0]", route + "filters[0]");
    assertEquals(404, send(request("/shop")).statusCode());
    assertCurrent();
  }

  private boolean plansRestart(String property, String value) {
    KeyChange change = KeyChange.put("config/" + name + "/" + property, value);
    Plan plan = Administration.of(STORE).schemas().plan(List.of(change), Plan.Options.DEFAULT);
    return plan.applications().get(0).profiles().stream()
        .flatMap(profile -> profile.changes().stream())
        .anyMatch(Plan.Change::restartRequired);
  }

  @Test
  void onWebFlux() {
    settings.put(GATEWAY + "webflux.default-filters[0]", "Retry=1");
    changeRoutes("webflux");

    // Gateway loads a route without an id on another thread.
    String route = GATEWAY + "webflux.routes[0].";
    String instance = "spring.cloud.discovery.client.simple.instances.shop[0].uri";
    change(
        instance + "=" + backendUrl,
        route + "uri=lb://shop",
        route + "predicates[0]=Path=/shop",
        route + "metadata.cors.allowedOrigins=*",
        route + "metadata.cors.allowedMethods=GET",
        route + "metadata.cors.maxAge=30");
    assertEquals("/shop", get("/shop"));
    assertEquals(
        List.of("*"),
        send(request("/shop").header("Origin", backendUrl))
            .headers()
            .allValues("Access-Control-Allow-Origin"));
    change(instance);
    assertEquals(503, send(request("/shop")).statusCode());
    assertCurrent();

    String canary = GATEWAY + "webflux.routes[1].";
    change(
        route + "id=main",
        route + "uri=" + backendUrl,
        route + "predicates[1]=Weight=shop,1",
        canary + "id=canary",
        canary + "uri=" + backendUrl,
        canary + "predicates[0]=Weight=shop,9999");
    change(canary + "id", canary + "uri", canary + "predicates[0]");
    assertEquals("/shop", get("/shop"));

    Set<String> readOnce =
        Set.of(
            GATEWAY + "webflux.httpclient.connect-timeout",
            "server.compression.min-response-size",
            "resilience4j.circuitbreaker.configs.default.sliding-window-size",
            "resilience4j.timelimiter.configs.default.timeout-duration");
    change(readOnce.stream().map(one -> one + "=5000").toArray(String[]::new));
    assertEquals(readOnce, config().restartRequired());
    change(readOnce.toArray(String[]::new));
    assertCurrent();

    // The registry is refresh-scoped only on Boot 4.
    change("resilience4j.timelimiter.instances.shop.timeout-duration=5s");
    assertEquals(bean(TimeLimiterRegistry.class).find("shop").isPresent(), isCurrent());
  }

  @Test
  void settingsThatEachRequestReadsAreChangedAndRestored() {
    useGateway("webflux");
    String route = GATEWAY + "webflux.routes[0].";
    change(route + "id=shop", route + "uri=" + backendUrl, route + "predicates[0]=Path=/shop");
    start(Complete.class);
    assertAll(
        () -> {
          // The default of this set is a mutable constant.
          String removed = GATEWAY + "webflux.filter.remove-hop-by-hop.headers";
          change(removed + "=x-backend");
          assertEquals(0, send(request("/shop")).headers().allValues("X-Backend").size());
          change(removed);
          assertEquals(1, send(request("/shop")).headers().allValues("X-Backend").size());
        },
        () -> {
          change(GATEWAY + "webflux.httpclient.response-timeout=5m");
          assertEquals(
              Duration.ofMinutes(5), bean(HttpClientProperties.class).getResponseTimeout());
          assertCurrent();
        });
  }

  @Test
  void onMvc() {
    changeRoutes("webmvc");
  }

  @Test
  void eurekaRegistersAgainOnlyForItsOwnProperties() {
    useGateway("none");
    settings.put("eureka.client.enabled", true);
    settings.put("eureka.client.fetch-registry", false);
    settings.put("eureka.instance.instance-id", "${random.uuid}");
    settings.put("holdfast.config.publish-schema", "true");
    start(Complete.class);
    awaitSchema();
    assertFalse(plansRestart("eureka.client.registry-fetch-interval-seconds", "7"));
    assertFalse(plansRestart("eureka.instance.metadata-map.color", "green"));
    assertTrue(plansRestart("eureka.instance.metadata-map.zone", "west"));
    assertTrue(plansRestart("eureka.client.region", "west"));
    List<InstanceStatus> beforeRegistrations = new CopyOnWriteArrayList<>();
    context.addApplicationListener(
        (ApplicationEvent event) -> {
          if (event instanceof InstancePreRegisteredEvent) {
            beforeRegistrations.add(bean(ApplicationInfoManager.class).getInfo().getStatus());
          }
        });
    change("logging.level.acme=DEBUG");
    assertEquals(List.of(), beforeRegistrations);
    change(
        "eureka.instance.metadata-map.color=green",
        "eureka.client.registry-fetch-interval-seconds=7");
    assertCurrent();
    // Eureka's own thread could read DOWN here, and write it back after the registration.
    assertEquals(List.of(InstanceStatus.STARTING), beforeRegistrations);
    await(() -> registration.contains("green") && registration.contains("\"UP\""));
    change("eureka.instance.metadata-map.color");
    await(() -> !registration.contains("green") && registration.contains("\"UP\""));
    registration = "";
    change("eureka.client.registry-fetch-interval-seconds=8");
    await(() -> registration.contains("\"UP\""));
    assertCurrent();

    bean(EurekaAutoServiceRegistration.class).stop();
    assertEquals(InstanceStatus.DOWN, bean(ApplicationInfoManager.class).getInfo().getStatus());
  }
}
