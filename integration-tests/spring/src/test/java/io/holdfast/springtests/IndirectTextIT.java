package io.holdfast.springtests;

import static io.holdfast.springtests.StoredTextIT.AFTER_QUOTE;
import static io.holdfast.springtests.StoredTextIT.CALL;
import static io.holdfast.springtests.StoredTextIT.CODE;
import static io.holdfast.springtests.StoredTextIT.assertRejected;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.springtests.StoredTextIT.Conditional;
import io.holdfast.springtests.StoredTextIT.Defined;
import io.holdfast.springtests.StoredTextIT.Definitions;
import io.holdfast.springtests.StoredTextIT.Embedding;
import io.holdfast.springtests.StoredTextIT.Greeting;
import io.holdfast.springtests.StoredTextIT.Importing;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.cloud.context.named.NamedContextFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Stored text is not run in child contexts, after a second expansion, or as a copy. */
@Tag("process")
class IndirectTextIT extends WithStore {
  /** A call without a parenthesis that follows a name. */
  private static final String SPLIT_CALL = CALL.replace("(", "${n:(}");

  /** An expression only after two expansions. */
  private static final String DEFERRED = ("${n:#}{" + SPLIT_CALL + "}").replace("${", "\\${");

  record Client(@Value("${url}") String url, @Value("#{'${url}'.split(',')}") List<String> urls) {}

  static class TwoConfigurers {
    @Bean
    static PropertySourcesPlaceholderConfigurer first() {
      PropertySourcesPlaceholderConfigurer lenient = new PropertySourcesPlaceholderConfigurer();
      lenient.setIgnoreUnresolvablePlaceholders(true);
      return lenient;
    }

    @Bean
    static PropertySourcesPlaceholderConfigurer second() {
      return new PropertySourcesPlaceholderConfigurer();
    }
  }

  record Copier(Environment environment) implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(AnnotationMetadata on, BeanDefinitionRegistry registry) {
      String text = environment.getProperty("one", "") + environment.getProperty("two", "");
      registry.registerBeanDefinition("joined", defined(text));
      for (String element : environment.getProperty("many", String[].class, new String[0])) {
        registry.registerBeanDefinition(
            "element" + registry.getBeanDefinitionCount(), defined(element));
      }
      registry.registerBeanDefinition("own", defined("#{'a.b'.toUpperCase()}"));
    }
  }

  @Import(Copier.class)
  static class Copies {}

  private static BeanDefinition defined(String text) {
    return BeanDefinitionBuilder.genericBeanDefinition(Defined.class)
        .addConstructorArgValue(text)
        .setLazyInit(true)
        .getBeanDefinition();
  }

  @BeforeEach
  void logNoFailedStart() {
    settings.put("logging.level.org.springframework", "OFF");
  }

  @AfterEach
  void nothingHasRun() {
    assertEquals(0, StoredTextIT.RUNS.getAndSet(0), "stored text was run");
  }

  private AnnotationConfigApplicationContext child(
      Consumer<AnnotationConfigApplicationContext> beans) {
    AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext();
    child.setParent(context);
    beans.accept(child);
    child.refresh();
    return child;
  }

  /** Libraries create their child contexts in the thread of a request. */
  private String inChild(String template) {
    Supplier<String> evaluation =
        () -> {
          try (AnnotationConfigApplicationContext child = child(empty -> {})) {
            return new EmbeddedValueResolver(child.getBeanFactory()).resolveStringValue(template);
          }
        };
    return CompletableFuture.supplyAsync(evaluation, task -> new Thread(task).start()).join();
  }

  private Executable rejects(String property, Executable code, String... values) {
    return () -> {
      change(values);
      try {
        assertRejected(property, code);
      } finally {
        change(Stream.of(values).map(one -> one.split("=", 2)[0]).toArray(String[]::new));
      }
    };
  }

  @Test
  void aChildContextRunsNoStoredText() {
    start();
    String split = "#{'${a}'.split(',')[0]}";
    assertAll(
        rejects("a", () -> inChild(split), "a=a'+" + SPLIT_CALL + "+'"),
        rejects("a", () -> inChild(split), "a='+systemProperties['user.name']+'"),
        rejects("a", () -> inChild("#{${a}}"), "a=environment.activeProfiles"),
        rejects("a", () -> inChild("#${a}"), "a={1 + 1}"),
        rejects("[ab]", () -> inChild("${a}${b}"), "a=#", "b={1 + 1}"),
        rejects("mode", () -> child(one -> one.register(Importing.class)), "mode=' + 1 + '"),
        rejects("mode", () -> child(one -> one.register(Conditional.class)), "mode=' + 1 + '"),
        rejects(
            "a",
            () ->
                child(
                        one -> {
                          one.registerBean(PropertySourcesPlaceholderConfigurer.class);
                          one.registerBeanDefinition("defined", defined("#{${a}}"));
                        })
                    .getBean("defined"),
            "a=environment.activeProfiles"));
  }

  @Test
  void aChildContextGetsOrdinaryValues() {
    change("host=h", "domain=d", "url=http://${host}.${domain}:80/a?b=c,x", "mode=e", "seconds=2");
    putLiteral("password", CODE + "'${host}");
    start();
    for (String text : List.of("0 0 0 ? * MON#1", "it's a.b(c)", "{\"a\":{}}", "#fff")) {
      change("a=" + text);
      assertEquals(text + "2", inChild("${a}#{1 + 1}"));
    }
    assertEquals(CODE + "'${host}", inChild("${password}"));
    try (AnnotationConfigApplicationContext child =
        child(one -> one.register(Conditional.class, Embedding.class))) {
      assertEquals(1, child.getBeanNamesForType(Conditional.class).length);
      assertEquals(2000, child.getBean(Embedding.class).millis);
    }
    NamedContextFactory<NamedContextFactory.Specification> clients =
        new NamedContextFactory<>(Client.class, "clients", "client.name") {};
    clients.setApplicationContext(context);
    assertEquals(
        new Client("http://h.d:80/a?b=c,x", List.of("http://h.d:80/a?b=c", "x")),
        clients.getInstance("first", Client.class));
    clients.destroy();
    change("url=" + AFTER_QUOTE.replace("(", "${n:(}"));
    assertRejected("url", () -> clients.getInstance("second", Client.class));
    clients.destroy();
  }

  @Test
  void aSecondExpansionRunsNoStoredText() {
    settings.put("motto", "${a:}${b:}");
    Executable start = () -> start(Greeting.class, TwoConfigurers.class);
    assertAll(
        rejects("greeting", start, "greeting=" + DEFERRED),
        rejects("[ab]", start, "a=$", "b={n:#}{" + CALL + "}"),
        () -> assertNotExpanded("greeting", "${n:}" + CODE, start),
        () -> assertNotExpanded("greeting", "payload${user.name}", start),
        () -> assertNotExpanded("greeting", "payload${absent}", start));
    change("greeting", "defined=\\${n:a}");
    assertExplainsExpansion("defined", () -> start(Definitions.class, TwoConfigurers.class));
    putLiteral("greeting", CODE);
    start(Greeting.class, TwoConfigurers.class);
    assertEquals(CODE, bean(Greeting.class).text);
  }

  private void assertNotExpanded(String property, String literal, Executable code) {
    putLiteral(property, literal);
    assertExplainsExpansion(property, code);
  }

  private static void assertExplainsExpansion(String property, Executable code) {
    String message =
        NestedExceptionUtils.getMostSpecificCause(assertThrows(RuntimeException.class, code))
            .toString();
    assertTrue(message.contains(property + " contains ${, which Spring would expand"), message);
    assertFalse(message.contains("payload"), message);
  }

  @Test
  void aCopyInABeanDefinitionIsNotRun() {
    Executable create =
        () -> {
          start(Copies.class);
          context.getBeansOfType(Defined.class);
        };
    assertAll(
        rejects("one", create, "one=" + DEFERRED),
        rejects("one", create, "one=#{${random.int} + " + CALL + "}"),
        rejects("two", create, "one=#", "two={" + CALL + "}"),
        rejects("one", create, "one=#{", "two=1 + 1}"),
        rejects("many", create, "many=a, " + CODE + " ,b"),
        () -> assertNotExpanded("one", "${n:}" + CODE, create));
    putLiteral("one", CODE);
    change("many=[${user.name}],{\"a\":{}},{{b}},%d{c} {},'${user.name}'.");
    start(Copies.class);
    assertEquals(
        Map.of("joined", new Defined(CODE), "own", new Defined("A.B")),
        Map.of("joined", context.getBean("joined"), "own", context.getBean("own")));
  }
}
