package io.holdfast.spring.internal.cloud;

import io.holdfast.spring.internal.boot.SpringStore;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.gateway.route.RouteDefinition;
import org.springframework.cloud.gateway.support.ConfigurationService;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.validation.Validator;

/**
 * Adds the support for Gateway on WebFlux. On MVC, the routes are an ordinary refresh-scoped bean.
 */
@AutoConfiguration(
    after = CloudAutoConfiguration.class,
    afterName = "org.springframework.cloud.gateway.config.GatewayAutoConfiguration")
@ConditionalOnClass(name = "org.springframework.cloud.gateway.config.GatewayProperties")
@ConditionalOnBean(
    value = SpringStore.class,
    type = "org.springframework.cloud.gateway.config.GatewayProperties")
public final class GatewayRoutesAutoConfiguration {
  GatewayRoutesAutoConfiguration() {}

  @Bean
  RouteReloads holdfastRouteReloads() {
    return new RouteReloads();
  }

  @Bean
  GatewayRoutes holdfastGatewayRoutes(
      ApplicationContext context,
      RouteReloads reloads,
      @Qualifier("webFluxConversionService") ObjectProvider<ConversionService> conversions,
      ObjectProvider<Validator> validator) {
    return new GatewayRoutes(
        context,
        reloads,
        new ConfigurationService(context.getAutowireCapableBeanFactory(), conversions, validator));
  }

  /** Gateway casts these two entries to the types of YAML, but the store has only text. */
  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor holdfastCorsMetadataAdvisor() {
    return parent ->
        new AbstractBindHandler(parent) {
          @Override
          public Object onSuccess(
              ConfigurationPropertyName name,
              Bindable<?> target,
              BindContext context,
              Object result) {
            if (result instanceof RouteDefinition route
                && route.getMetadata().get("cors") instanceof Map<?, ?> cors) {
              ConversionService conversions = DefaultConversionService.getSharedInstance();
              Map<Object, Object> typed = new LinkedHashMap<>(cors);
              typed.computeIfPresent(
                  "maxAge", (key, text) -> conversions.convert(text, Long.class));
              typed.computeIfPresent(
                  "allowCredentials", (key, text) -> conversions.convert(text, Boolean.class));
              route.getMetadata().put("cors", typed);
            }
            return super.onSuccess(name, target, context, result);
          }
        };
  }
}
