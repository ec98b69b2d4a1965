package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.Live;
import io.holdfast.spring.ConfigChangedEvent;
import io.holdfast.spring.ConfigRejectedEvent;
import io.holdfast.spring.LiveValue;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.Environment;

/** Each way of reading a value follows a change, or says that it cannot. */
@Tag("process")
@Tag("contract")
class LiveBeansIT extends WithStore {
  static class Client {
    final List<Object> events = new CopyOnWriteArrayList<>();

    @Value("${client.base-url:none}")
    String url;

    @Value("#{${client.tries:1} * 2}")
    int tries;

    @LiveValue("${client.timeout:1s}")
    Live<Duration> timeout;

    @EventListener({ConfigChangedEvent.class, ConfigRejectedEvent.class})
    void on(Object event) {
      events.add(event);
    }
  }

  @Test
  void referencesExpressionsAndListenersFollow() {
    settings.put("client.baseUrl", "http://${host:a}");
    start(Client.class);
    Client client = bean(Client.class);
    client.timeout.onChange(client.events::add);
    change("host=b", "client/tries=2", "client.TIMEOUT=500");
    assertEquals(List.of("http://b", 4), List.of(client.url, client.tries));
    assertEquals(
        List.of(
            Duration.ofMillis(500),
            new ConfigChangedEvent(
                config().revision(), Set.of("host", "client.tries", "client.TIMEOUT"), Set.of())),
        client.events);
    client.events.clear();
    change("host=${missing}");
    assertEquals("http://b", client.url);
    assertEquals(
        List.of(ConfigRejectedEvent.class), client.events.stream().map(Object::getClass).toList());
    change("missing=c");
    assertEquals("http://c", client.url);
  }

  @Test
  void whatAChangeDoesNotConcernIsNotTouched() {
    String document =
        "application.yaml=mail: {id: '${random.uuid}', hosts: ['a,b', c], retry: {delay: ";
    change(document + "2s}}");
    start(Mail.class);
    Mail mail = bean(Mail.class);
    String id = mail.getId();
    List<String> hosts = mail.getHosts();
    Mail.Retry retry = mail.getRetry();
    change(document + "3s}}");
    assertEquals(Duration.ofSeconds(3), retry.getDelay());
    assertEquals(id, mail.getId());
    assertEquals(List.of("a,b", "c"), hosts);
    assertSame(hosts, mail.getHosts());
    assertEquals(Set.of(), config().restartRequired());
  }

  @Configuration
  static class Startup {
    @Value("${in.bean-method:a}")
    String inBeanMethod;

    @Value("${in.init:a}")
    String adjusted;

    @Value("${in.request:a}")
    String inRequest;

    @PostConstruct
    void init() {
      adjusted += "/";
    }

    @Bean
    StringBuilder built(
        Mail mail, Environment environment, @Value("${in.parameter:1}") int parameter) {
      return new StringBuilder(
          inBeanMethod
              + mail.getRetry().getDelay()
              + environment.getProperty("in.lookup")
              + parameter);
    }

    @Bean
    Supplier<String> handler() {
      return () -> inRequest;
    }

    @Bean
    @Lazy
    @ConditionalOnProperty(name = "in.condition", matchIfMissing = true)
    StringJoiner late(Environment environment) {
      return new StringJoiner(environment.getProperty("in.lazy", ""));
    }
  }

  @Test
  void whatStartupCodeHasUsedRequiresARestart() {
    start(Startup.class, Mail.class);
    change("in.lazy=1", "in.request=2", "mail.max-size=2");
    bean(StringJoiner.class);
    assertEquals(Set.of(), config().restartRequired());
    Set<String> names =
        new TreeSet<>(
            Set.of(
                "in.beanMethod",
                "in.init",
                "in.parameter",
                "in.lookup",
                "in.condition",
                "in.lazy",
                "mail.retry.delay"));
    change(names.stream().map(one -> one + "=2").toArray(String[]::new));
    assertEquals(names, config().restartRequired());
    assertEquals("a/", bean(Startup.class).adjusted);
    change("in.parameter=two");
    assertEquals(Set.of("in.parameter (Startup.built())"), config().rejected().keySet());
  }

  static class Watcher {
    final List<Object> seen = new CopyOnWriteArrayList<>();
    volatile Runnable during = () -> {};

    /** Runs in the middle of a change. */
    @Value("${in.request:a}")
    void setRequest(String value) {
      during.run();
    }

    @EventListener
    void on(ConfigChangedEvent event) {
      seen.add(event.restartRequired());
    }
  }

  @Test
  void whatRequiresARestartIsNeverVisibleNotEvenItsDeletion() {
    change("mail.retry.delay=3s");
    start(Startup.class, Mail.class, Watcher.class);
    List<Object> seen = bean(Watcher.class).seen;
    bean(Watcher.class).during = () -> seen.add(property("mail.retry.delay"));

    change("mail.retry.delay=2s", "mail.max-size=2", "in.request=b");
    change("mail.retry.delay");

    assertEquals(List.of("3s", Set.of("mail.retry.delay"), Set.of("mail.retry.delay")), seen);
    assertEquals(Duration.ofSeconds(3), bean(Mail.class).getRetry().getDelay());
    assertEquals("3s", property("mail.retry.delay"));
    assertEquals(2, bean(Mail.class).getMaxSize());
  }

  @Scope("prototype")
  static class Worker {
    @Value("${size:1}")
    int size;

    @Autowired
    void afterTheField(Runnable pause) {
      pause.run();
    }
  }

  @Test
  void aBeanThatIsCreatedDuringAChangeCatchesUp() {
    start(Worker.class);
    context.getBeanFactory().registerSingleton("pause", (Runnable) () -> change("size=2"));
    Worker worker = bean(Worker.class);
    await(config()::isIdle);
    assertEquals(2, worker.size);
  }

  @ConfigurationPropertiesBinding
  static class Words implements Converter<String, Duration> {
    @Override
    public Duration convert(String word) {
      return Duration.ofDays(word.length());
    }
  }

  @Test
  void theApplicationsConvertersApply() {
    start(Mail.class, Words.class);
    change("mail.retry.delay=long");
    assertEquals(Duration.ofDays(4), bean(Mail.class).getRetry().getDelay());
  }

  @Test
  void aTypedLookupRejectsAnotherType() {
    change("size=1");
    start();
    assertEquals(1, context.getEnvironment().getProperty("size", Integer.class));
    change("size=large");
    assertEquals(1, context.getEnvironment().getProperty("size", Integer.class));
    assertEquals(Set.of("size (Environment.getProperty())"), config().rejected().keySet());
  }

  @Test
  void logLevelsFollow() {
    settings.put("logging.group.mine", "acme.grouped");
    change("logging.level.acme.MailSender=info");
    start();
    Logger logger = LoggerFactory.getLogger("acme.MailSender");
    assertTrue(logger.isInfoEnabled());
    change("logging.level.acme.MailSender=debug", "logging.level.mine=TRACE");
    assertTrue(LoggerFactory.getLogger("acme.grouped").isTraceEnabled());
    change("logging.level.acme.MailSender=loud");
    assertTrue(logger.isDebugEnabled());
    change("logging.level.acme.MailSender");
    assertFalse(logger.isInfoEnabled());
    assertEquals(Set.of(), config().restartRequired());
  }

  @Test
  void aLiveWorksWithoutAStore() {
    settings.put("holdfast.config.enabled", "false");
    change("client.timeout=9s");
    start(Client.class);
    assertEquals(Duration.ofSeconds(1), bean(Client.class).timeout.get());
    // Some libraries create every bean to look for their annotations.
    assertTrue(context.getBeansOfType(Object.class).containsValue(bean(Client.class)));
  }

  static class Styles implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(Styles.class);

    @Value("${in.binder:a}")
    String inBinder;

    @Value("${in.cache:a}")
    String inCache;

    @Value("${in.log:a}")
    String inLog;

    @Autowired Twins twins;
    @Autowired Live<ReportedBugsIT.Held> live;
    @Autowired ObjectProvider<ReportedBugsIT.Held> provider;
    StringBuilder client;
    Duration delay;
    static String shared;
    String combined;

    @Value("${in.sibling:a}")
    String inSibling;

    @Value("${in.static:a}")
    void setShared(String value) {
      share(value);
    }

    static void share(String value) {
      shared = value;
    }

    @Value("${in.setter:a}")
    void setCombined(String value) {
      combined = value + inSibling;
    }

    @PostConstruct
    void init() {
      Objects.requireNonNull(shared);
      LOG.info("{} {}", inLog, twins.getReplica().getDelay());
      delay = twins.getPrimary().getDelay();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
      registry.counter(inBinder);
    }

    StringBuilder client() {
      if (client == null) {
        client = new StringBuilder(inCache);
      }
      return client;
    }
  }

  @ConfigurationProperties("twins")
  @EnableConfigurationProperties(ReportedBugsIT.Held.class)
  static class Twins {
    private final Mail.Retry primary = new Mail.Retry();
    private final Mail.Retry replica = new Mail.Retry();

    public Mail.Retry getPrimary() {
      return primary;
    }

    public Mail.Retry getReplica() {
      return replica;
    }
  }

  @Test
  void callbacksAndCachesKeepAValueButLoggingDoesNot() {
    start(Styles.class, Twins.class);
    change(
        "in.binder=2",
        "in.cache=2",
        "in.log=2",
        "in.static=2",
        "in.sibling=2",
        "in.setter=2",
        "held.size=2",
        "twins.primary.delay=2",
        "twins.replica.delay=2");
    assertEquals(
        Set.of(
            "in.binder", "in.cache", "in.static", "in.sibling", "held.size", "twins.primary.delay"),
        config().restartRequired());
  }

  @Test
  void anObjectThatIsAutowiredByHandFollows() {
    start();
    Greeter greeter = new Greeter();
    context.getAutowireCapableBeanFactory().autowireBean(greeter);
    change("greeting=ahoy");
    assertEquals("ahoy!", greeter.greet());
  }

  @Test
  void aListenerThatThrowsIsReportedUntilItSucceeds() {
    start(Client.class);
    bean(Client.class).timeout.onChange(timeout -> Objects.checkIndex(0, timeout.toMillis()));
    change("client.timeout=0");
    change("unrelated=1");
    assertEquals(Set.of("client.timeout (a listener)"), config().rejected().keySet());
    change("client.timeout=1");
    assertEquals(Map.of(), config().rejected());
  }
}
