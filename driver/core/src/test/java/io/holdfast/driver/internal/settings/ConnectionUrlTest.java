package io.holdfast.driver.internal.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Consistency;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What URLs and properties may look like, and what is said about those that may not. */
@Tag("unit")
class ConnectionUrlTest {
  private static Settings parse(String url) {
    return ConnectionUrl.parse(url, new Properties());
  }

  @Test
  void readsEveryPart() {
    Properties properties = new Properties();
    properties.setProperty("password", "s3cret");
    properties.setProperty("requestTimeout", "9s");
    Settings settings =
        ConnectionUrl.parse(
            "etcd://me@h1:2379,[::1]:99,h3/team/a?requestTimeout=250ms&consistency=serializable",
            properties);
    assertEquals("[h1:2379, [::1]:99, h3:2379]", settings.endpoints().toString());
    assertEquals(Optional.of("me"), settings.user());
    assertEquals("team/a/", settings.namespace());
    assertEquals(Duration.ofMillis(250), settings.requestTimeout());
    assertEquals(Consistency.SERIALIZABLE, settings.consistency());
    assertFalse(settings.toString().contains("s3cret"));
  }

  @Test
  void hasDefaultsForEverything() {
    Settings settings = parse("etcd://localhost");
    assertEquals("", settings.namespace());
    assertEquals(Duration.ofSeconds(5), settings.requestTimeout());
    assertEquals(Consistency.LINEARIZABLE, settings.consistency());
    assertFalse(settings.isTls());
    assertTrue(settings.requireLeader());
  }

  @Test
  void decodesPercentsAndKeepsPlus() {
    assertEquals("a b+c/", parse("etcd://h/a%20b+c").namespace());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          etcd://h?requesttimeout=5s           | requestTimeout | did you mean `requestTimeout`
          etcd://h?timeout=5s                  | -              | unknown property `timeout`
          etcd://h?consistancy=serializable    | consistency    | did you mean `consistency`
          etcd://h?requestTimeout=5            | requestTimeout | with a unit
          etcd://h?requestTimeout=0s           | requestTimeout | above 0
          etcd://h?consistency=eventual        | consistency    | one of linearizable, serializable
          etcd://h?requireLeader=yes           | requireLeader  | must be true or false
          etcd://h?pageSize=0                  | pageSize       | whole number
          etcd://h?pageSize=1&pageSize=2       | pageSize       | given twice
          etcd://h?pageSize                    | pageSize       | needs a value
          etcd://h?keepAliveTime=1s            | keepAliveTime  | at least 10s
          etcd://h?backoffMin=2s&backoffMax=1s | backoffMax     | not be less than backoffMin
          etcd://h?password=x                  | password       | is not allowed in the URL
          etcd://me:x@h                        | password       | is not allowed in the URL
          etcd://me@h                          | password       | is missing
          etcd://@h                            | user           | is empty
          etcd://h?rootcert=/etc/ca.pem        | tls            | TLS is disabled
          etcd://h?tls=verify-full&cert=/c.pem | key            | is missing
          etcd://h?tls=verify-full&rootcert=/a | rootcert       | cannot be read
          etcd://h/a%zz                        | -              | two hexadecimal digits
          etcd://                              | -              | invalid endpoint
          etcd://h:0                           | -              | invalid endpoint
          etcd://h:65536                       | -              | invalid endpoint
          etcd://h:                            | -              | invalid endpoint
          etcd://h:x                           | -              | invalid endpoint
          etcd://h,                            | -              | invalid endpoint
          etcd://h h                           | -              | invalid endpoint
          etcd://[::1                          | -              | invalid endpoint
          etcd://h,h:2379                      | -              | given twice
          etcd://h?targetServerType=primary    | targetServerType | any, leader, follower
          etcd://h?targetServertype=leader     | targetServerType | did you mean `targetServerType`
          etcd://h?followMember=true           | followMembers  | did you mean `followMembers`
          etcd://h?loadBalance=false           | loadBalanceHosts | did you mean `loadBalanceHosts`
          etcd://h?keyPassword=x               | keyPassword    | is not allowed in the URL
          etcd://h?tls=verify-full&rootcert=%00 | rootcert      | not a valid path
          etcd://h?keyPasswordFile=/etc/secret | tls            | TLS is disabled
          http://h:2379                        | -              | must begin with etcd://
          """)
  void refusesInWordsThatHelp(String url, String property, String words) {
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> Drivers.connect(url).close());
    assertTrue(refused.getMessage().contains(words), refused.getMessage());
    assertEquals("22023", refused.state());
    if (!property.equals("-")) {
      assertEquals(
          Optional.of(property), refused.nearestProperty().map(DriverProperty::propertyName));
    }
  }

  @ParameterizedTest
  @CsvSource({"username, user", "pasword, password", "rootCerts, rootcert", "TLS, tls"})
  void suggestsASimilarProperty(String name, String meant) {
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> parse("etcd://h?" + name + "=1"));
    assertEquals(
        "unknown property `" + name + "`; did you mean `" + meant + "`?", refused.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "port", "timeout", "autoReconnect", "socketTimeout"})
  void suggestsNoDistantProperty(String name) {
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> parse("etcd://h?" + name + "=1"));
    assertEquals(
        "unknown property `" + name + "`; see docs/reference/settings.md for the valid names",
        refused.getMessage());
    assertEquals(Optional.empty(), refused.nearestProperty());
  }

  @Test
  void refusesUnknownPropertiesToo() {
    Properties properties = new Properties();
    properties.setProperty("usr", "me");
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> ConnectionUrl.parse("etcd://h", properties));
    assertEquals(Optional.of(DriverProperty.USER), refused.nearestProperty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd://me:s3cret@h",
        "etcd://me:s3cret/s3cret@h",
        "etcd://me:s3cret?s3cret@h",
        "etcd://me:s3cret@s3cret@h",
        "etcd+srv://me:s3cret/s3cret@example.com",
      })
  void neverRepeatsAPassword(String url) {
    InvalidUrlException refused = assertThrows(InvalidUrlException.class, () -> parse(url));
    assertFalse(refused.getMessage().contains("s3cret"), refused.getMessage());
    assertEquals(Optional.of(DriverProperty.PASSWORD), refused.nearestProperty());
  }

  @Test
  void spellsAsUsersDo() {
    Settings settings = parse("ETCD://h:1/a@b?tls=Verify-Full&followMembers=TRUE");
    assertEquals("a@b/", settings.namespace());
    assertTrue(settings.isHostNameVerified() && settings.followMembers());
  }

  @Test
  void refusesPropertiesThatAreNoText() {
    Properties properties = new Properties();
    properties.put("pageSize", 5);
    InvalidUrlException refused =
        assertThrows(InvalidUrlException.class, () -> ConnectionUrl.parse("etcd://h", properties));
    assertEquals(Optional.of(DriverProperty.PAGE_SIZE), refused.nearestProperty());
    assertTrue(refused.getMessage().contains("setProperty"), refused.getMessage());
  }
}
