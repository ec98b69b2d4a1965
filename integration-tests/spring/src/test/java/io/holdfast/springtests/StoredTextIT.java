package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.Live;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import io.holdfast.spring.LiveValue;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Stored text is never run, and a literal value arrives as it was written. */
@Tag("process")
@Tag("contract")
public class StoredTextIT extends WithStore {
  private static final String ALLOW = "holdfast.config.allow-expressions";
  static final String CALL = "T(" + StoredTextIT.class.getName() + ").payload()";
  static final String CODE = "#{" + CALL + "}";
  static final String AFTER_QUOTE = "'+" + CALL + "+'";
  static final AtomicInteger RUNS = new AtomicInteger();

  /** What the stored expressions call. */
  public static String payload() {
    RUNS.incrementAndGet();
    return "1000";
  }

  @AfterEach
  void nothingHasRun() {
    assertEquals(0, RUNS.getAndSet(0), "stored text was run");
  }

  static class Greeting {
    @Value("${greeting:hello}")
    String text;

    @Autowired
    @LiveValue("${motto:none}")
    Live<String> motto;
  }

  static class Embedding {
    @Value("#{'${list:a}'.split(',')}")
    List<String> list;

    @Value("#{${map:{:}}}")
    Map<String, Object> map;

    @Value("#{${seconds:1} * 1000}")
    int millis;

    @Value("${absent:#{null}}")
    String absent;
  }

  @Lazy
  static class Late {
    @Value("${late:}")
    String text;
  }

  @Scope("prototype")
  record Fresh(@Value("${fresh:}") String text) {}

  @EnableScheduling
  static class Job {
    @Scheduled(fixedDelayString = "${every:1000}")
    void tick() {}
  }

  @ConditionalOnExpression("'${mode:none}'.equals('e') and ${enabled:true}")
  static class Conditional {}

  @Import(Conditional.class)
  static class Importing {}

  record Defined(String text) {}

  /** Passes a placeholder and a copied value to bean definitions, as XML and libraries do. */
  record Registrar(Environment environment) implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(AnnotationMetadata on, BeanDefinitionRegistry registry) {
      Map.of("embedded", "#{'${defined:a}'.trim()}", "copied", environment.getProperty("copy", ""))
          .forEach(
              (name, text) ->
                  registry.registerBeanDefinition(
                      name,
                      BeanDefinitionBuilder.genericBeanDefinition(Defined.class)
                          .addConstructorArgValue(text)
                          .setLazyInit(true)
                          .getBeanDefinition()));
    }
  }

  @Import(Registrar.class)
  static class Definitions {}

  @ConfigurationProperties("db")
  record Database(String password) {}

  @EnableConfigurationProperties(Database.class)
  static class Bound {}

  static class OwnResolver {
    @Bean
    static BeanFactoryPostProcessor replaceResolver() {
      StandardBeanExpressionResolver other = new StandardBeanExpressionResolver();
      return factory ->
          factory.setBeanExpressionResolver((text, scope) -> other.evaluate(text, scope));
    }
  }

  static void assertRejected(String property, Executable code) {
    StringWriter trace = new StringWriter();
    assertThrows(RuntimeException.class, code).printStackTrace(new PrintWriter(trace));
    assertExplains(property, trace.toString().replaceAll("(?m)^\tat .*", ""));
  }

  private static void assertExplains(String property, String message) {
    assertTrue(message.matches("(?s).*\\b" + property + " (contains|has|is) .*"), message);
    assertTrue(message.contains(ALLOW) || message.contains("cannot be parsed"), message);
    assertFalse(message.contains("payload"), message);
  }

  private void assertStartFails(String property, String value, Class<?>... beans) {
    settings.put("logging.level.org.springframework", "OFF");
    change(property + "=" + value);
    assertRejected(property, () -> start(beans));
    change(property);
  }

  private void assertChangeRejected(String property, String... changes) {
    change(changes);
    assertExplains(property, config().rejected().toString());
    change(Stream.of(changes).map(one -> one.split("=", 2)[0]).toArray(String[]::new));
    assertEquals(Map.of(), config().rejected());
  }

  private String evaluated(String template) {
    return new EmbeddedValueResolver(context.getBeanFactory()).resolveStringValue(template);
  }

  @Test
  void anExpressionFailsTheStart() {
    assertStartFails("greeting", CODE, Greeting.class);
    assertStartFails("greeting", "unclosed #{payload", Greeting.class);
    assertStartFails("greeting", CODE, Greeting.class, OwnResolver.class);
    assertStartFails("motto", CODE, Greeting.class);
    assertStartFails("every", CODE, Job.class);
    assertStartFails("mode", AFTER_QUOTE, Conditional.class);
    assertStartFails("mode", AFTER_QUOTE, Importing.class);
    assertStartFails("enabled", "true} #{" + CALL, Importing.class);
    assertStartFails("defined", AFTER_QUOTE, Definitions.class);
    assertStartFails("defined", "${k${random.int(1000)}:" + AFTER_QUOTE + "}", Definitions.class);
  }

  @Test
  void aChangeIsRejectedHoweverItIsAssembled() {
    settings.put("motto", "${start:}${end:}");
    start(Greeting.class, Embedding.class);
    assertChangeRejected("greeting", "greeting=" + CODE);
    assertChangeRejected("greeting", "application.yaml=greeting: '" + CODE + "'");
    assertChangeRejected("greeting", "greeting=#${body}", "body={" + CALL + "}");
    assertChangeRejected("greeting", "greeting=${nowhere:#}{" + CALL + "}");
    assertChangeRejected("greeting", "greeting=${random.uuid}#${nowhere:}{" + CALL + "}");
    assertChangeRejected("greeting", "greeting=\\${" + CODE + "}");
    assertChangeRejected("greeting", "greeting=\ufdd2" + CODE);
    assertChangeRejected("start", "start=#", "end={" + CALL + "}");
    assertChangeRejected("absent", "absent=a#{null}");
    assertChangeRejected("list", "list=" + AFTER_QUOTE);
    assertChangeRejected("list", "list=${random.int}" + AFTER_QUOTE);
    assertChangeRejected("map", "map={a:" + CALL + "}");
    assertChangeRejected("map", "map=systemProperties");
    assertChangeRejected("seconds", "seconds=1+" + CALL + ".length()");
    assertEquals("hello", bean(Greeting.class).text);
  }

  @Test
  void dataInTheApplicationsExpressionsKeepsWorking() {
    settings.put("greeting", "#{'local'.toUpperCase()} ${suffix}");
    change("mode=e", "enabled=TRUE", "defined= trim ", "suffix=it's (#1)", "db.password=" + CODE);
    start(Greeting.class, Embedding.class, Importing.class, Definitions.class, Bound.class);
    change("list=split,it''s,#{x},T(y)", "map={a: -1, 'b c': {true, 2.5}}", "seconds=3");
    assertEquals(Map.of(), config().rejected());
    assertEquals(List.of("split", "it's", "#{x}", "T(y)"), bean(Embedding.class).list);
    assertEquals(Map.of("a", -1, "b c", List.of(true, 2.5)), bean(Embedding.class).map);
    assertEquals(3000, bean(Embedding.class).millis);
    assertEquals("LOCAL it's (#1)", bean(Greeting.class).text);
    assertEquals(new Defined("trim"), context.getBean("embedded"));
    assertEquals(1, context.getBeanNamesForType(Conditional.class).length);
    assertEquals(CODE, bean(Database.class).password());
    assertEquals(CODE, property("db.password"));
  }

  @Test
  void aStoredNullIsAccepted() {
    change("absent=${NOPE:#{null}}");
    start(Embedding.class);
    assertNull(bean(Embedding.class).absent);
    putLiteral("absent", "#{null}");
    start(Embedding.class);
    assertEquals("#{null}", bean(Embedding.class).absent);
  }

  @Test
  void aLiteralValueKeepsItsQuotesInAString() {
    putLiteral("list", "O'Brien,it''s," + AFTER_QUOTE);
    putLiteral("word", "'\"");
    change("map={a: '${word}', b: \"${word}\"}");
    start(Embedding.class);
    assertEquals(List.of("O'Brien", "it''s", AFTER_QUOTE), bean(Embedding.class).list);
    assertEquals(Map.of("a", "'\"", "b", "'\""), bean(Embedding.class).map);
  }

  @Test
  void aSyntaxErrorDoesNotQuoteTheValue() {
    assertStartFails("map", "{a:'payload',}", Embedding.class);
  }

  @Test
  void theAllowedPropertiesMayBeAList() {
    settings.put(ALLOW + "[0]", "other");
    settings.put(ALLOW + "[1]", "greeting");
    change("greeting=#{6 * 7}");
    start(Greeting.class);
    assertEquals("42", bean(Greeting.class).text);
    context.close();
    arguments.add("--" + ALLOW + "=false");
    assertStartFails("greeting", CODE, Greeting.class);
  }

  @Test
  void beansThatAreCreatedLaterAreGuarded() {
    change("copy=#{ " + CALL + "}", "late=" + CODE, "fresh=" + CODE);
    start(Late.class, Fresh.class, Definitions.class);
    change("copy");
    assertRejected("late", () -> bean(Late.class));
    assertRejected("fresh", () -> bean(Fresh.class));
    assertRejected("copy", () -> context.getBean("copied"));
    assertRejected("late", () -> evaluated(property("late")));
    change("late", "fresh");
    assertChangeRejected("late", "late=" + CODE);
  }

  @Test
  void childContextsAreGuarded() {
    // What a child context has read while it started would otherwise keep its value.
    settings.put("holdfast.config.live-properties", "*");
    start();
    change("greeting=" + CODE, "list=" + AFTER_QUOTE, "late=" + CODE, "fresh=text (plain)");
    for (Class<?> type : List.of(Late.class, Embedding.class)) {
      try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
        child.setParent(context);
        child.register(Fresh.class, type);
        assertRejected(
            type == Late.class ? "late" : "list",
            () -> {
              child.refresh();
              assertEquals("text (plain)", child.getBean(Fresh.class).text());
              child.getBean(type);
            });
      }
    }
    change("mode=" + AFTER_QUOTE);
    try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
      child.setParent(context);
      child.register(Importing.class);
      assertRejected("mode", child::refresh);
    }
    change("list", "mode", "map=systemProperties");
    SpringApplicationBuilder child =
        new SpringApplicationBuilder(Embedding.class)
            .properties("logging.level.root=OFF", "spring.main.banner-mode=off")
            .parent(context);
    assertRejected("map", child::run);
    change("enabled=systemProperties != null");
    assertRejected("enabled", new SpringApplicationBuilder(Importing.class).parent(context)::run);
  }

  @Test
  void savedValuesAreGuardedAndStayLiteral(@TempDir Path folder) {
    settings.put("holdfast.config.saved-values", folder.resolve("saved").toString());
    change("late=" + CODE);
    putLiteral("greeting", CODE + "${a}");
    start();
    context.close();
    settings.put("holdfast.config.url", "etcd://127.0.0.1:" + Ports.free(1).get(0));
    settings.put("holdfast.config.startup-timeout", "100ms");
    start(Greeting.class, Late.class);
    assertEquals(CODE + "${a}", bean(Greeting.class).text);
    assertRejected("late", () -> bean(Late.class));
  }

  @Test
  void aRolloutWithAnExpressionIsRolledBack() {
    settings.put("holdfast.config.report", "true");
    start(Greeting.class);
    await(() -> report().contains("\"id\":"));
    Rollouts rollouts = Administration.of(STORE).rollouts();
    String layer = "config/" + name + "/";
    rollouts.create(Draft.of(name, layer, "", KeyChange.put(layer + "greeting", CODE)));
    rollouts.start(name, new Plan("100%", Duration.ofSeconds(5), TIMEOUT));
    await(() -> !rollouts.get(name).orElseThrow().state().isActive());
    assertExplains(
        "greeting", rollouts.get(name).orElseThrow().run().orElseThrow().reason().orElse(""));
  }

  @Test
  void onlyTheApplicationAllowsExpressions() {
    change(ALLOW + "=true", "HOLDFAST.config.allowExpressions=true", "indirect=true");
    assertStartFails("greeting", CODE, Greeting.class);
    settings.put(ALLOW, "${indirect:false}");
    assertStartFails("greeting", CODE, Greeting.class);
    settings.put(ALLOW, "other, Greeting");
    change("greeting=#{6 * 7}");
    start(Greeting.class);
    assertEquals("42", bean(Greeting.class).text);
    assertChangeRejected("motto", "motto=" + CODE);
    assertChangeRejected("motto", "motto=${greeting}");
    assertChangeRejected("inner", "greeting=#{${inner}}", "inner=" + CALL);
    settings.put(ALLOW, "true");
    change("motto=#{6 * 7}");
    start(Greeting.class);
    assertEquals("42", bean(Greeting.class).motto.get());
  }

  private Programs.Outcome put(String... words) {
    List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString(), "put"));
    command.addAll(List.of(words));
    command.add("--endpoints=" + URL.substring("etcd://".length()));
    Programs.Outcome outcome = Programs.run(command, Flavor.HOLDFAST.environment(), TIMEOUT);
    assertEquals(
        List.of(0, "OK"), List.of(outcome.exitCode(), outcome.out().strip()), outcome.err());
    return outcome;
  }

  @Test
  void putWarnsOfAPasswordUnlessItIsLiteral() {
    String key = "config/" + name + "/db/password";
    String warning = put(key, "pa${payload}").err();
    assertTrue(warning.contains("put --literal") && !warning.contains("payload"), warning);
    assertFalse(put("--literal", key, "pa${payload}").err().contains("--literal"));
    start(Bound.class);
    assertEquals("pa${payload}", property("db.password"));
  }

  @Test
  void aLiteralValueArrivesAsItWasWritten() {
    List<String> pieces =
        List.of("$", "$$", "${", "}", "{", "\\", "#{", "#", ":", "a", "'", " ", "\n", "${a}", CODE);
    Random random = new Random(Long.getLong("holdfast.seed", 1));
    List<String> texts = new ArrayList<>(List.of("pa$$word"));
    while (texts.size() < 200) {
      texts.add(
          random
              .ints(1 + random.nextInt(7), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining()));
    }
    change("a=expanded");
    for (int i = 0; i < texts.size(); i++) {
      putLiteral("v" + i, texts.get(i));
      settings.put("local" + i, "<${v" + i + "}>");
    }
    putLiteral("greeting", CODE);
    start(Greeting.class);
    for (int i = 0; i < texts.size(); i++) {
      String text = texts.get(i);
      assertEquals(text, property("v" + i));
      assertEquals(text, Binder.get(context.getEnvironment()).bind("v" + i, String.class).get());
      assertEquals(text, evaluated("${v" + i + "}"));
      assertEquals(text, evaluated("#{'${v" + i + "}'}"));
      assertEquals("<" + text + ">2", evaluated("${local" + i + "}#{1 + 1}"));
    }
    assertEquals(CODE, bean(Greeting.class).text);
    assertChangeRejected("greeting", "greeting=" + CODE);
  }
}
