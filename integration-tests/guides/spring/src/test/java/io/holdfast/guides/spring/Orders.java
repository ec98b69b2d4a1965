package io.holdfast.guides.spring;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.holdfast.openfeature.HoldfastProvider;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@Configuration
@EnableAutoConfiguration
@Import(Invoices.class)
@RestController
class Orders {
  @Bean
  @LoadBalanced
  RestClient.Builder restClient() {
    return RestClient.builder();
  }

  @Bean
  Client flags(HoldfastProvider provider) {
    OpenFeatureAPI.getInstance().setProviderAndWait(provider);
    return OpenFeatureAPI.getInstance().getClient();
  }

  @GetMapping("/hello")
  String hello(HttpServletRequest request) {
    return "hello from " + request.getLocalPort();
  }
}
