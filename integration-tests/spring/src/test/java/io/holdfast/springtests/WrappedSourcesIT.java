package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import com.ulisesbocchio.jasyptspringboot.configuration.EncryptablePropertyResolverConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/**
 * A library that wraps the property sources is not the reader of the values that pass through it.
 */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class WrappedSourcesIT extends WithStore {
  @EnableEncryptableProperties
  static class Jasypt {}

  /**
   * Jasypt's own post-processor needs a class that Boot 4.2 has removed, but its wrappers do not.
   */
  @Import(EncryptablePropertyResolverConfiguration.class)
  static class JasyptWrappers {
    @Bean
    static BeanFactoryPostProcessor wrap(
        ConfigurableEnvironment environment, EncryptablePropertySourceConverter converter) {
      return factory -> converter.convertPropertySources(environment.getPropertySources());
    }
  }

  static class Client {
    @Value("${token}")
    String token;

    @Value("${url}")
    String url;

    @Value("${alias}")
    String alias;

    final String region;

    Client(Environment environment) {
      region = environment.getProperty("region");
    }
  }

  private static String encrypted(String text) {
    StandardPBEStringEncryptor encryptor = new StandardPBEStringEncryptor();
    encryptor.setPassword("test");
    return "ENC(" + encryptor.encrypt(text) + ")";
  }

  @Test
  void valuesStayLiveBehindJasypt() {
    settings.put("jasypt.encryptor.algorithm", "PBEWithMD5AndDES");
    settings.put("jasypt.encryptor.iv-generator-classname", "org.jasypt.iv.NoIvGenerator");
    settings.putAll(Map.of("url", "http://${host}", "alias", "${secret}"));
    change(
        "jasypt.encryptor.password=test",
        "host=a",
        "mail.hosts[0]=a",
        "token=" + encrypted("one"),
        "secret=" + encrypted("one"));
    boolean supported =
        ClassUtils.isPresent("org.springframework.boot.env.EnvironmentPostProcessor", null);
    start(supported ? Jasypt.class : JasyptWrappers.class, Client.class, Mail.class);
    Client client = bean(Client.class);
    change("token=" + encrypted("two"), "host=b", "mail.hosts[1]=" + encrypted("b"));
    assertEquals(Set.of(), config().restartRequired());
    assertEquals(List.of("two", "http://b"), List.of(client.token, client.url));
    assertEquals(List.of("a", "b"), bean(Mail.class).getHosts());

    change("token=ENC(corrupt)", "mail.hosts[1]");
    assertEquals(Set.of("token (Client.token)"), config().rejected().keySet());
    assertEquals("two", property("token"));
    assertEquals(List.of("a"), bean(Mail.class).getHosts());

    change("region=eu", "jasypt.encryptor.password=other", "secret=" + encrypted("two"));
    assertEquals("two", client.alias);
    assertEquals(Set.of("region", "jasypt.encryptor.password"), config().restartRequired());
  }

  static class Wrapping {
    @Value("${cached}")
    String cached;

    @Bean
    static BeanFactoryPostProcessor wrap(ConfigurableEnvironment environment) {
      Map<String, Object> cache = new ConcurrentHashMap<>();
      PropertySource<?> store = environment.getPropertySources().get("holdfast");
      PropertySource<?> wrapper =
          new PropertySource<Object>(store.getName(), store) {
            @Override
            public Object getProperty(String key) {
              return key.equals("cached")
                  ? cache.computeIfAbsent(key, store::getProperty)
                  : store.getProperty(key);
            }
          };
      return factory -> environment.getPropertySources().replace(store.getName(), wrapper);
    }
  }

  @Test
  void onlyWhatAWrapperCachesRequiresARestart() {
    change("cached=1");
    start(Wrapping.class, Greeter.class);
    change("cached=2", "greeting=ahoy");
    assertEquals("ahoy!", bean(Greeter.class).greet());
    assertEquals(Set.of("cached"), config().restartRequired());
    change("cached=1");
    assertEquals(Set.of(), config().restartRequired());
  }
}
