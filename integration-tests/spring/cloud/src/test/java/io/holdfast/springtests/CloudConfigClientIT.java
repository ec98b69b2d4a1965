package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;

/** Spring's own Config Server client reads from the store. */
@Tag("process")
@Tag("library-features")
class CloudConfigClientIT extends WithStore {
  private static final String ALLOW = "spring.cloud.config.headers.holdfast-allow-expressions";

  static class Application {
    @Value("${answer:}")
    String answer;
  }

  @Test
  void theClientGetsTheEffectivePropertiesOrFails() {
    String shared = "config/" + name + "-kafka";
    change(
        "hosts[0]=a",
        "hosts[1]=b",
        "topic=own",
        "greeting=Grüezi ${topic}",
        "config/" + name + ",prod/hosts[0]=c",
        "%prod.mode=live",
        "config/" + name + ",default/trial=true",
        shared + "/topic=shared",
        shared + "/servers=local",
        shared + ",prod/servers=k1");
    putLiteral("password", "a${topic}");

    try (ConfigurableApplicationContext started = run("main")) {
      Environment read = started.getEnvironment();
      assertEquals(
          List.of("c"), Binder.get(read).bind("hosts", Bindable.listOf(String.class)).get());
      assertEquals("live", read.getProperty("mode"));
      assertNull(read.getProperty("trial"));
      assertEquals("k1", read.getProperty("servers"));
      assertEquals("Grüezi own", read.getProperty("greeting"));
      assertEquals("a${topic}", read.getProperty("password"));
    }

    // After a 404, the client would go on to main.
    RuntimeException failure = assertThrows(RuntimeException.class, () -> run("develop,main"));
    String cause = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(cause.contains("unknown-label"), cause);
  }

  @Test
  void aStoredExpressionRunsOnlyIfTheApplicationAllowsIt() {
    change("hash=#");
    for (String value : List.of("#{6*7}", "${hash}{6*7}")) {
      change("answer=" + value);
      settings.remove(ALLOW);
      RuntimeException failure = assertThrows(RuntimeException.class, () -> run("main").close());
      String cause = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
      assertTrue(cause.contains(ALLOW + "=answer"), cause);

      settings.put(ALLOW, "answer");
      try (ConfigurableApplicationContext started = run("main")) {
        assertEquals("42", started.getBean(Application.class).answer);
      }
    }
  }

  private ConfigurableApplicationContext run(String label) {
    settings.put(
        "spring.config.import",
        "configserver:http://" + URI.create(URL).getAuthority() + "/api/v1/config-server");
    settings.put("spring.cloud.config.name", name + "-kafka," + name);
    // Config Server, which is on this class path, disables the client by default.
    settings.put("spring.cloud.config.enabled", true);
    return new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.NONE)
        .profiles("prod")
        .properties(settings)
        .run("--spring.cloud.config.label=" + label);
  }
}
