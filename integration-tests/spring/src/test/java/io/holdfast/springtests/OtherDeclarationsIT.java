package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.rollout.KeyChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;

/** The schema knows what libraries, XML beans and files declare. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
@ExtendWith(OutputCaptureExtension.class)
class OtherDeclarationsIT extends WithVerdicts {
  @TempDir Path directory;

  /** Boot's metadata describes this prefix, so the class counts as a library's. */
  @ConfigurationProperties(prefix = "spring.task.scheduling.pool", ignoreUnknownFields = false)
  static final class Kit {
    public void setFrom(String from) {}
  }

  /** Gets its values from XML. */
  public static final class Job {
    public Job(String title, int size) {}

    public void setPause(Duration pause) {}

    public void setPorts(List<Integer> ports) {}

    public void setNext(Job next) {}
  }

  static final class Field {
    @Value("${size:1}")
    int size;
  }

  static final class Fixed {
    Fixed(@Value("${size:1}") int size) {}
  }

  static final class OwnConfigurer {
    @Bean
    static PropertySourcesPlaceholderConfigurer configurer() {
      Properties local = new Properties();
      local.setProperty("legacy.color", "red");
      PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
      configurer.setProperties(local);
      return configurer;
    }
  }

  @BeforeEach
  void publish() {
    settings.put("holdfast.config.publish-schema", "true");
  }

  @Test
  void anUnknownNameOfAStrictLibraryClassIsRefused() {
    start(Kit.class);
    awaitSchema();
    // The metadata has the size, but this class does not.
    assertEach(
        this::isRefused,
        "spring.task.scheduling.pool.form=a",
        "spring.task.scheduling.pool.size=1");
    assertFalse(isRefused("spring.task.scheduling.pool.from=a"));
  }

  @Test
  void thePlaceholdersOfXmlBeansHaveTypes() throws IOException {
    String beans =
        """
        <beans xmlns="http://www.springframework.org/schema/beans"
            xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
            xsi:schemaLocation="http://www.springframework.org/schema/beans
                http://www.springframework.org/schema/beans/spring-beans.xsd">
          <bean id="base" abstract="true"><property name="pause" value="${job.pause:1s}"/></bean>
          <bean id="job" parent="base" class="%1$s">
            <constructor-arg value="${job.title:a}"/>
            <constructor-arg value="${job.size}"/>
            <property name="ports"><list><value>${job.port:80}</value></list></property>
            <property name="next">
              <bean class="%1$s">
                <constructor-arg index="1" value="${next.size:1}"/>
                <constructor-arg index="0" value="${next.title:b}"/>
              </bean>
            </property>
          </bean>
        </beans>
        """;
    Path file =
        Files.writeString(directory.resolve("jobs.xml"), beans.formatted(Job.class.getName()));
    settings.put("spring.main.sources", file.toUri().toString());
    change("job.size=1");
    start();
    awaitSchema();

    assertEach(
        this::isRefused,
        "job.size=ten",
        "job.size",
        "job.pause=soon",
        "job.port=http",
        "next.size=ten");
    assertEach(change -> !isRefused(change), "job.title=ten", "next.title=ten", "job.pause=5m");
    change("job.size=10");
    assertEquals(Set.of("job.size"), config().restartRequired());
  }

  @Test
  void aNameInAFileIsKnownAlthoughOthersMayBeMissing() throws IOException {
    Path file = Files.writeString(directory.resolve("shop.properties"), "shop.motto=hello");
    settings.put("spring.config.additional-location", file.toUri().toString());
    start(OwnConfigurer.class);
    awaitSchema();

    List<SchemaFinding> findings =
        Administration.of(STORE)
            .schemas()
            .check(List.of(put("shop.motto"), put("legacy.color"), put("stray")))
            .findings();
    assertEquals(List.of("stray"), findings.stream().map(SchemaFinding::property).toList());
  }

  @Test
  void aSettingOfAnAbsentLibraryNeedsNoRestart() {
    start(Field.class);
    awaitSchema();

    KeyChange change = KeyChange.put("config/" + name + "/spring.datasource.dbcp2.max-idle", "2");
    Plan plan = Administration.of(STORE).schemas().plan(List.of(change), Plan.Options.DEFAULT);
    assertFalse(plan.applications().get(0).profiles().get(0).changes().get(0).restartRequired());
  }

  private PutRequest put(String property) {
    return PutRequest.of("config/" + name + "/" + property, "a");
  }

  @Test
  void aPropertyThatAConstructorHasReadKeepsItsValueInAFieldToo(CapturedOutput log) {
    start(Field.class, Fixed.class);
    awaitSchema();

    Plan plan =
        Administration.of(STORE)
            .schemas()
            .plan(List.of(KeyChange.put("config/" + name + "/size", "2")), Plan.Options.DEFAULT);
    assertTrue(plan.toString().contains("restartRequired=true"), plan::toString);
    change("size=2");
    assertEquals(1, bean(Field.class).size);
    assertTrue(log.getAll().contains("It keeps its previous value until the restart"), log::getAll);
  }
}
