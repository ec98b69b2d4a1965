package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.logging.Level;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key and its value are to an application what the same line in a properties file is. */
@Tag("process")
@Tag("library-features")
class SameAsInAFileTest extends ApplicationWithStore {
  private static final String FILE =
      """
      shop.paths."/api/v1"=1
      shop.paths."a.b/c"=2
      shop.paths.plain=3
      shop.servers=first,second
      shop.servers[0]=first
      shop.servers[1]=second
      shop.doors[0].width=90
      shop.names.Gr\u00f6\u00dfe=\u00fc
      shop.names.UPPER=upper
      shop.names.upper=lower
      """;

  @Test
  void namesOfKeys() throws IOException {
    connection.put("config/demo/shop/paths/\"/api/v1\"", "1");
    connection.put("config/demo/shop/paths/\"a.b/c\"", "2");
    connection.put("config/demo/shop.paths.plain", "3");
    connection.put("config/demo/shop/servers[0]", "first");
    connection.put("config/demo/shop/servers[1]", "second");
    connection.put("config/demo/shop/doors[0]/width", "90");
    connection.put("config/demo/shop/names/Größe", "ü");
    connection.put("config/demo//shop//names/UPPER", "upper");
    connection.put("config/demo/shop/names/upper", "lower");
    connection.put("config/demo/shop/", "");

    Properties file = new Properties();
    file.load(new StringReader(FILE));
    SmallRyeConfig config = config();
    assertEquals(file, source(config).orElseThrow().getProperties());
    assertEquals(List.of(), logged(Level.WARNING));

    assertEquals(
        Map.of("/api/v1", 1, "a.b/c", 2, "plain", 3),
        config.getValues("shop.paths", String.class, Integer.class));
    assertEquals(
        List.of("first", "second"), config.getValues("shop.servers", String.class, ArrayList::new));
    assertEquals(
        Map.of("Größe", "ü", "UPPER", "upper", "upper", "lower"),
        config.getValues("shop.names", String.class, String.class));
  }

  @Test
  void expressionsAndTheirEscape() throws IOException {
    String[][] values = {
      {"${greeting.name}", "harbour"},
      {"Hello, ${greeting.name}!", "Hello, harbour!"},
      {"${nobody:anybody}", "anybody"},
      {"\\${greeting.name}", "${greeting.name}"},
      {"5 $", "5 $"},
      {"p$ssw$rd", "p$ssw$rd"},
    };
    connection.put("config/demo/greeting/name", "harbour");
    StringBuilder lines = new StringBuilder("greeting.name=harbour\n");
    for (int index = 0; index < values.length; index++) {
      connection.put("config/demo/value" + index, values[index][0]);
      // The one difference: a properties file takes a backslash away, so that it needs two.
      lines.append("value" + index + "=" + values[index][0].replace("\\", "\\\\") + "\n");
    }
    Properties properties = new Properties();
    properties.load(new StringReader(lines.toString()));
    SmallRyeConfig file =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .withSources(new PropertiesConfigSource(Map.copyOf(strings(properties)), "file", 100))
            .build();
    SmallRyeConfig config = config();
    for (int index = 0; index < values.length; index++) {
      assertEquals(values[index][1], config.getValue("value" + index, String.class));
      assertEquals(values[index][1], file.getValue("value" + index, String.class));
    }
  }

  private static Map<String, String> strings(Properties properties) {
    return properties.stringPropertyNames().stream()
        .collect(Collectors.toMap(name -> name, properties::getProperty));
  }

  /** {@code etcdctl put key < file} and {@code echo 42 | etcdctl put key}. */
  @Test
  void valuesThatWereFiles() {
    put("mark", "\ufeffhello", StandardCharsets.UTF_8);
    put("unix", "42\n", StandardCharsets.UTF_8);
    put("windows", "42\r\n", StandardCharsets.UTF_8);
    put("bash", "42\r", StandardCharsets.UTF_8);
    put("lines", "a\nb\n\n", StandardCharsets.UTF_8);
    put("powershell", "\ufeffgr\u00fcn\r\n", StandardCharsets.UTF_16LE);
    put("big", "\ufeffgr\u00fcn", StandardCharsets.UTF_16BE);
    put("blanks", "  a  ", StandardCharsets.UTF_8);
    SmallRyeConfig config = config();
    assertEquals("hello", config.getValue("mark", String.class));
    assertEquals("42", config.getValue("unix", String.class));
    assertEquals("42", config.getValue("windows", String.class));
    assertEquals("42", config.getValue("bash", String.class));
    assertEquals("a\nb\n", config.getValue("lines", String.class));
    assertEquals("grün", config.getValue("powershell", String.class));
    assertEquals("grün", config.getValue("big", String.class));
    assertEquals("  a  ", config.getValue("blanks", String.class));
    assertEquals(List.of(), logged(Level.WARNING));
  }

  private void put(String name, String value, Charset encoding) {
    connection.put(Bytes.utf8("config/demo/" + name), Bytes.of(value.getBytes(encoding)));
  }

  @Test
  void whatIsNoTextIsNamedOnceAndLeftOut() throws Exception {
    put("latin", "s\u00e9cret", StandardCharsets.ISO_8859_1);
    put("folder/", "s\u00e9cret", StandardCharsets.UTF_8);
    connection.put("config/application/latin", "shared");
    SmallRyeConfig config = config();
    assertEquals("shared", config.getValue("latin", String.class));
    assertEquals(Optional.empty(), config.getOptionalValue("folder.", String.class));
    connection.put("config/demo/other", "1");
    awaitValue(config, "other", "1");
    List<String> warnings = logged(Level.WARNING);
    assertEquals(2, warnings.size(), warnings::toString);
    assertTrue(warnings.toString().contains("config/demo/latin"), warnings::toString);
    assertTrue(warnings.toString().contains("config/demo/folder/"), warnings::toString);
    assertFalse(warnings.toString().contains("cret"), warnings::toString);
    connection.put("config/demo/latin", "sécret");
    awaitValue(config, "latin", "sécret");
  }
}
