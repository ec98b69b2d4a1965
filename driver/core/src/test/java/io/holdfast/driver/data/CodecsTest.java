package io.holdfast.driver.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each codec writes, reads and refuses. */
@Tag("unit")
class CodecsTest {
  /** A record with a list and a record inside. */
  public record Order(String customer, long cents, List<String> items, Address address) {}

  /** A record inside another one. */
  public record Address(String city) {}

  private static final Order ORDER =
      new Order("Zoë", 1250, List.of("pen", "ink"), new Address("Köln"));

  @Test
  void textIsStrict() {
    assertEquals("Zoë/🙂", Codecs.text().decode(Codecs.text().encode("Zoë/🙂")));
    assertEquals(Bytes.utf8("Zoë/🙂"), Codecs.text().encode("Zoë/🙂"));
    assertUnreadable(Codecs.text(), Bytes.of(new byte[] {'a', (byte) 0xff}));
    HoldfastException half =
        assertThrows(HoldfastException.class, () -> Codecs.text().encode("a\ud800"));
    assertEquals(ErrorState.INVALID_ARGUMENT, half.errorState());
  }

  @Test
  void numbersAreDecimalText() {
    assertEquals(Bytes.utf8("-9223372036854775808"), Codecs.number().encode(Long.MIN_VALUE));
    assertEquals(42L, Codecs.number().decode(Bytes.utf8("42\r\n")));
    assertUnreadable(Codecs.number(), Bytes.utf8("secret"));
    assertUnreadable(Codecs.number(), Bytes.utf8("9223372036854775808"));
    assertUnreadable(Codecs.number(), Bytes.EMPTY);
  }

  @Test
  void enumsAreNames() {
    Codec<TimeUnit> units = Codecs.enumeration(TimeUnit.class);
    assertEquals(Bytes.utf8("SECONDS"), units.encode(TimeUnit.SECONDS));
    assertEquals(TimeUnit.SECONDS, units.decode(Bytes.utf8("seconds\n")));
    assertTrue(assertUnreadable(units, Bytes.utf8("secret")).getMessage().contains("SECONDS"));
  }

  @Test
  void jacksonComesFirst() {
    assertInstanceOf(JacksonCodec.class, Codecs.json(Order.class));
  }

  @Test
  void bothLibrariesReadWhatEitherWrites() {
    List<Codec<Order>> codecs =
        List.of(new JacksonCodec<>(Order.class), new JsonbCodec<>(Order.class));
    for (Codec<Order> writer : codecs) {
      for (Codec<Order> reader : codecs) {
        assertEquals(ORDER, reader.decode(writer.encode(ORDER)));
      }
    }
  }

  @Test
  void unknownPropertiesAndMarksArePassedOver() {
    Bytes newer = Bytes.utf8("\uFEFF{\"city\":\"Bonn\",\r\n\"zip\":\"53111\"}");
    assertEquals(new Address("Bonn"), new JacksonCodec<>(Address.class).decode(newer));
    assertEquals(new Address("Bonn"), new JsonbCodec<>(Address.class).decode(newer));
  }

  @Test
  void unreadableJsonIsToldWithoutItsContent() {
    for (Codec<Order> codec :
        List.of(new JacksonCodec<>(Order.class), new JsonbCodec<>(Order.class))) {
      for (String broken :
          List.of(
              "secret",
              "{\"cents\":\"secret\"}",
              "{\"customer\":\"secret",
              "{\"items\":{\"secret\":1}}",
              "null",
              "")) {
        assertUnreadable(codec, Bytes.utf8(broken));
      }
    }
    // JSON-B does not look behind the end of the object.
    assertUnreadable(new JacksonCodec<>(Order.class), Bytes.utf8("{\"customer\":\"a\"} secret"));
  }

  /** A class that no library can make from JSON. */
  public abstract static class Unmakeable {}

  @Test
  void typesThatCannotBeMadeAreToldWithoutTheContent() {
    assertUnreadable(new JacksonCodec<>(Unmakeable.class), Bytes.utf8("\"secret\""));
    assertUnreadable(new JsonbCodec<>(Unmakeable.class), Bytes.utf8("{\"secret\":1}"));
    HoldfastException unwritable =
        assertThrows(
            HoldfastException.class, () -> new JacksonCodec<>(Object.class).encode(new Object()));
    assertEquals(ErrorState.INVALID_ARGUMENT, unwritable.errorState());
    assertTrue(unwritable.getMessage().contains("serializer"), unwritable.getMessage());
  }

  private static HoldfastException assertUnreadable(Codec<?> codec, Bytes stored) {
    HoldfastException refused =
        assertThrows(
            HoldfastException.class, () -> codec.decode(stored), () -> codec + " read " + stored);
    assertEquals(ErrorState.DATA_CORRUPTED, refused.errorState());
    assertFalse(refused.getMessage().contains("secret"), refused.getMessage());
    assertNull(refused.getCause());
    return refused;
  }

  @Test
  void withoutJacksonJsonbIsUsed() throws Exception {
    assertEquals(
        "io.holdfast.driver.data.JsonbCodec", jsonWithout("com.fasterxml.").getClass().getName());
  }

  @Test
  void withoutAnyLibraryBothAreNamedAndTheRestWorks() {
    InvocationTargetException refused =
        assertThrows(
            InvocationTargetException.class, () -> jsonWithout("com.fasterxml.", "jakarta.json"));
    String message = refused.getCause().getMessage();
    assertTrue(message.contains("jackson-databind") && message.contains("yasson"), message);
  }

  /** What {@code Codecs.json} answers where classes with these beginnings are missing. */
  private static Object jsonWithout(String... missing) throws Exception {
    Class<?> codecs =
        Class.forName("io.holdfast.driver.data.Codecs", true, new PoorLoader(List.of(missing)));
    codecs.getMethod("text").invoke(null);
    return codecs.getMethod("json", Class.class).invoke(null, Address.class);
  }

  /** Defines the driver's classes anew, where some libraries cannot be seen. */
  private static final class PoorLoader extends ClassLoader {
    private final List<String> missing;

    PoorLoader(List<String> missing) {
      super(CodecsTest.class.getClassLoader());
      this.missing = missing;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (missing.stream().anyMatch(name::startsWith)) {
        throw new ClassNotFoundException(name);
      }
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      return name.startsWith("io.holdfast.driver.") ? define(name) : super.loadClass(name, resolve);
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] content = file.readAllBytes();
        return defineClass(name, content, 0, content.length);
      } catch (IOException unreadable) {
        throw new ClassNotFoundException(name, unreadable);
      }
    }
  }
}
