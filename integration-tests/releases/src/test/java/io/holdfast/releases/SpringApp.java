package io.holdfast.releases;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A Spring Boot application with the starter, run as a process. It takes the same arguments as
 * {@link Application}, and also prints the values that Spring has bound.
 */
@EnableAutoConfiguration
@EnableConfigurationProperties(SpringApp.Pool.class)
final class SpringApp {
  @ConfigurationProperties("pool")
  record Pool(
      @DefaultValue("1") int maxSize,
      @DefaultValue("1s") Duration timeout,
      @DefaultValue List<String> hosts) {}

  @Value("${retries:0}")
  int retries;

  public static void main(String[] arguments) {
    List<String> names = Application.applySettings(arguments);
    SpringApplication application = new SpringApplication(SpringApp.class);
    application.setBannerMode(Banner.Mode.OFF);
    try (ConfigurableApplicationContext context = application.run()) {
      ObjectNode report = Facts.object();
      report.put("pool", context.getBean(Pool.class).toString());
      report.put("retries", context.getBean(SpringApp.class).retries);
      ObjectNode properties = report.putObject("properties");
      names.forEach(name -> properties.put(name, context.getEnvironment().getProperty(name)));
      Application.awaitSavedValues();
      System.out.println(report);
    }
  }
}
