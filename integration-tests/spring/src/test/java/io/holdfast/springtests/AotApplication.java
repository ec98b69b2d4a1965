package io.holdfast.springtests;

import example.scanned.Banner;
import io.holdfast.config.Live;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.Await;
import io.holdfast.spring.HoldfastConfig;
import io.holdfast.spring.LiveValue;
import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.validation.annotation.Validated;

/** Changes its own values, and prints what it then sees. */
@Configuration(proxyBeanMethods = false)
@ComponentScan(basePackageClasses = Banner.class)
@Import({WithStore.Minimal.class, Greeter.class, AotApplication.Holder.class})
@EnableConfigurationProperties(AotApplication.Limits.class)
public class AotApplication {
  @Validated
  @ConfigurationProperties("limits")
  record Limits(@Min(1) @DefaultValue("1") int size) {}

  record Holder(Live<Integer> times, int fixed) {
    /** The generated code would try to set the field of an annotated component. */
    Holder(@LiveValue("${times:1}") Live<Integer> times, @Value("${fixed:1}") int fixed) {
      this.times = times;
      this.fixed = fixed;
    }
  }

  @Bean
  @ConfigurationProperties("mail")
  Mail mail() {
    return new Mail();
  }

  @Bean
  @Lazy
  AtomicInteger late(@Value("${late:1}") int number) {
    return new AtomicInteger(number);
  }

  public static void main(String[] arguments) {
    System.out.println(describe(arguments));
    try (ConfigurableApplicationContext plain =
        SpringApplication.run(AotApplication.class, "--holdfast.config.enabled=false")) {
      System.out.println("without a store: " + plain.getBean(Greeter.class).greet());
    }
  }

  static String describe(String... arguments) {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(AotApplication.class, arguments)) {
      String layer =
          "config/" + context.getEnvironment().getProperty("spring.application.name") + "/";
      long revision =
          context
              .getBean(Connection.class)
              .txn(
                  TxnRequest.of(
                      Stream.of(
                              "times=2",
                              "banner=new",
                              "mail.id=b",
                              "fixed=2",
                              "late=x",
                              "limits.size=0")
                          .map(one -> one.split("=", 2))
                          .map(one -> PutRequest.of(layer + one[0], one[1]))
                          .toArray(Operation[]::new)))
              .revision();
      HoldfastConfig config = context.getBean(HoldfastConfig.class);
      Await.until(
          () -> config.revision() >= revision && config.isIdle(),
          Duration.ofMinutes(2),
          () -> "the change");
      EnvironmentEndpoint endpoint =
          new EnvironmentEndpoint(
              context.getEnvironment(),
              context.getBeanProvider(SanitizingFunction.class),
              Show.ALWAYS);
      return List.of(
              endpoint.environmentEntry("db.password").getProperty().getValue(),
              context.containsBean("holdfastHealthIndicator")
                  && context.containsBean("holdfastMetrics"),
              context.getBean(Greeter.class).greet(),
              context.getBean(Holder.class).times().get(),
              context.getBean(Banner.class).text(),
              context.getBean(Mail.class).getId(),
              config.restartRequired(),
              new TreeSet<>(config.rejected().keySet()))
          .toString();
    }
  }
}
