package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.spring.ConfigChangedEvent;
import io.holdfast.spring.HoldfastConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.context.named.NamedContextFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** The contexts of one application are one instance. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class ContextsIT extends WithVerdicts {
  private final List<ConfigurableApplicationContext> opened = new ArrayList<>();

  static class Listening {
    final AtomicInteger events = new AtomicInteger();

    @EventListener
    void changed(ConfigChangedEvent event) {
      events.addAndGet(event.names().size());
    }
  }

  static class Parent extends Listening {
    @Value("${parent:1}")
    int number;
  }

  static class Child extends Listening {
    @Value("${child:1}")
    int number;
  }

  static class Sibling extends Listening {
    @Value("${sibling:1}")
    int number;
  }

  record Fixed(@Value("${fixed:1}") int number) {}

  static class Copy {
    final int size;
    final String title;

    Copy(Mail mail, Environment environment) {
      size = mail.getMaxSize();
      title = environment.getProperty("title");
    }
  }

  static class Breaker {
    @Autowired ApplicationContext own;

    @Value("${broken:false}")
    void setBroken(boolean broken) {
      if (broken) {
        AvailabilityChangeEvent.publish(own, ReadinessState.REFUSING_TRAFFIC);
      }
    }
  }

  /** Creates a child during the start, as Actuator does for a management port. */
  static class Library {
    @Bean
    NamedContextFactory<NamedContextFactory.Specification> clients(ApplicationContext parent) {
      NamedContextFactory<NamedContextFactory.Specification> clients = named(parent, Child.class);
      clients.getInstance("first", Child.class);
      return clients;
    }
  }

  @Import({Child.class, Fixed.class, Copy.class})
  static class Client {}

  private static NamedContextFactory<NamedContextFactory.Specification> named(
      ApplicationContext parent, Class<?> beans) {
    NamedContextFactory<NamedContextFactory.Specification> clients =
        new NamedContextFactory<>(beans, "clients", "client.name") {};
    clients.setApplicationContext(parent);
    return clients;
  }

  private SpringApplicationBuilder builder(Class<?>... beans) {
    return new SpringApplicationBuilder(beans).properties(settings);
  }

  /** A builder would pass its properties on to its parent. */
  private SpringApplicationBuilder withSettings(SpringApplicationBuilder child) {
    child.application().setDefaultProperties(new HashMap<>(settings));
    return child;
  }

  private void run(SpringApplicationBuilder last) {
    context = last.run();
    for (ApplicationContext one = context; one != null; one = one.getParent()) {
      opened.add((ConfigurableApplicationContext) one);
    }
  }

  @AfterEach
  void closeAll() {
    opened.forEach(ConfigurableApplicationContext::close);
  }

  private void assertOneInstance(ApplicationContext other) {
    assertSame(config(), other.getBean(HoldfastConfig.class), "the contexts have two stores");
  }

  @Test
  void parentChildAndSiblingShareValuesEventsAndASchema() {
    settings.put("holdfast.config.publish-schema", "true");
    SpringApplicationBuilder child =
        builder(Minimal.class, Parent.class).child(Minimal.class, Child.class);
    settings.put("mail.id", "${child:0}");
    run(withSettings(child.sibling(Minimal.class, Sibling.class, Mail.class)));
    assertOneInstance(child.context());
    awaitSchema();
    assertEach(this::isRefused, "parent=x", "child=x", "sibling=x", "mail.max-size=0");
    assertEquals(1, Administration.of(STORE).schemas().get("config/" + name + "/").size());
    change("child=2");
    Child first = child.context().getBean(Child.class);
    assertEquals(2, first.number);
    assertEquals("2", bean(Mail.class).getId());
    assertEquals(
        List.of(1, 1, 1),
        Stream.of(bean(Parent.class), first, bean(Sibling.class))
            .map(one -> one.events.get())
            .toList());
    child.context().close();
    change("sibling=3");
    assertEquals(3, bean(Sibling.class).number);
  }

  @Test
  void aRolloutSeesTheReadinessOfAChild() {
    settings.put("holdfast.config.report", "true");
    run(builder(Parent.class).child(Minimal.class, Breaker.class));
    assertOneInstance(context.getParent());
    rollOut(ONE_INSTANCE, "broken", "true");
    assertRolledBack("readinessState is down");
    closeAll();
    await(() -> report().isEmpty());
  }

  @Test
  void aChildThatFailsToStartRollsBack() {
    settings.put("holdfast.config.report", "true");
    settings.put("logging.level.org.springframework", "OFF");
    run(builder(Minimal.class).child(Minimal.class, Fixed.class));
    assertOneInstance(context.getParent());
    rollOut(ONE_INSTANCE.withRestart(TIMEOUT), "fixed", "two");
    await(
        () ->
            rollout()
                .findings()
                .waitingFor()
                .filter(what -> what.contains("to start"))
                .isPresent());
    SpringApplicationBuilder parent = builder(Minimal.class);
    assertThrows(BeanCreationException.class, parent.child(Minimal.class, Fixed.class)::run);
    opened.add(parent.context());
    assertRolledBack("failed to start");
  }

  @Test
  void aLaterChildWithoutSettingsJoins() {
    settings.put("holdfast.config.publish-schema", "true");
    start(Mail.class);
    awaitSchema();
    run(
        new SpringApplicationBuilder(Minimal.class, Client.class)
            .properties("logging.level.root=WARN", "spring.main.banner-mode=off")
            .parent(context));
    assertClientIsTracked(bean(Child.class));
    await(() -> isRefused("child=x"));
  }

  private void assertClientIsTracked(Child child) {
    change("child=2", "fixed=2", "title=new", "mail.max-size=2");
    assertEquals(2, child.number);
    assertEquals(Set.of("fixed", "title", "mail.max-size"), config().restartRequired());
  }

  @Test
  void siblingsShareAStoreThatTheirParentLacks() {
    SpringApplicationBuilder child =
        withSettings(new SpringApplicationBuilder(Parent.class).child(Minimal.class, Child.class));
    run(withSettings(child.sibling(Minimal.class)));
    assertOneInstance(child.context());
    assertEach(this::isRejected, "child=x");
  }

  @Test
  void aChildWithAnotherNameIsAnotherApplication() {
    change("config/other" + name + "/child=5", "child=6");
    SpringApplicationBuilder parent = builder(Minimal.class, Parent.class);
    settings.put("spring.application.name", "other" + name);
    run(withSettings(parent.child(Minimal.class, Child.class)));
    assertEquals(5, bean(Child.class).number);
    context = (ConfigurableApplicationContext) context.getParent();
    change("parent=2");
    assertEquals(2, bean(Parent.class).number);
  }

  @Test
  void aNamedContextIsTrackedUntilItIsClosed() {
    start(Mail.class);
    NamedContextFactory<NamedContextFactory.Specification> clients = named(context, Client.class);
    assertClientIsTracked(clients.getInstance("first", Child.class));
    assertTrue(isRejected("child=x"));
    clients.destroy();
    assertFalse(isRejected("child=x"));
  }

  @Test
  void theSchemaHasTheChildOfALibrary() {
    settings.put("holdfast.config.publish-schema", "true");
    start(Library.class);
    awaitSchema();
    assertEach(this::isRefused, "child=x");
  }

  @Test
  void theImportMayBeInABootstrapFile(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("bootstrap.properties"),
            "spring.config.import=" + settings.remove("spring.config.import"));
    settings.put("spring.cloud.bootstrap.enabled", "true");
    settings.put("spring.cloud.bootstrap.location", file.toUri().toString());
    settings.put("holdfast.config.report", "true");
    Files.writeString(folder.resolve("application.properties"), "child=2");
    settings.put("spring.config.additional-location", folder.toUri().toString());
    change("child=3");
    run(builder(Complete.class).child(Minimal.class, Child.class));
    assertOneInstance(context.getParent());
    bean(ContextRefresher.class).refresh();
    assertEquals(3, bean(Child.class).number);
    rollOut(ONE_INSTANCE, "child", "two");
    assertRolledBack("cannot be converted to int");
    assertEquals(
        1, STORE.range(KeyRange.prefix("holdfast/instances/" + name + "/")).keyValues().size());
  }
}
