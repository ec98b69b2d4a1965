package io.holdfast.driver.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stored form of an instance: what other programs read and write. */
@Tag("unit")
class InstanceFormatTest {
  private static final Bytes PREFIX = Bytes.utf8("services/shop/");
  private static final ServiceInstance PLAIN = ServiceInstance.of("a1", "10.0.0.7", 8080);

  private static ServiceInstance read(String id, Bytes json) {
    Bytes key = PREFIX.concat(Bytes.utf8(id));
    return InstanceFormat.read(PREFIX, new KeyValue(key, json, 1, 1, 1, 0));
  }

  private static String refusal(String json) {
    String message =
        assertThrows(HoldfastException.class, () -> read("a1", Bytes.utf8(json))).getMessage();
    assertTrue(message.contains("services/shop/a1"), message);
    return message;
  }

  private static void assertRefused(String json, String because) {
    String message = refusal(json);
    assertTrue(message.contains(because), message);
  }

  @Test
  void theFormIsWhatTheManualSays() {
    assertEquals(
        "{\"id\":\"a1\",\"address\":\"10.0.0.7\",\"port\":8080,\"metadata\":{\"a\":\"\",\"zone\":\"b\"}}",
        InstanceFormat.write(PLAIN.withMetadata(Map.of("zone", "b", "a", "")), Optional.empty())
            .asUtf8());
    assertEquals(
        "10.0.0.7%3A80%2Fa%20b%2A%2B~%C3%A9", InstanceFormat.escape("10.0.0.7:80/a b*+~é"));
  }

  @Test
  void anyTextSurvivesAndOtherReadersAgree() throws Exception {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    String letters = "\"\\/\b\f\n\r\t\u0000\u001f\u007f\u2028é€ab {}[]:,%+\ufeff";
    ObjectMapper jackson = new ObjectMapper();
    for (int round = 0; round < 2000; round++) {
      String[] texts = new String[4];
      for (int text = 0; text < texts.length; text++) {
        StringBuilder builder = new StringBuilder("x");
        for (int length = random.nextInt(8); length > 0; length--) {
          builder.append(letters.charAt(random.nextInt(letters.length())));
        }
        texts[text] = builder.append(random.nextBoolean() ? "😀" : "").toString();
      }
      ServiceInstance instance =
          new ServiceInstance(
              texts[0], texts[1], 1 + random.nextInt(65535), Map.of(texts[2], texts[3]));
      Bytes written = InstanceFormat.write(instance, Optional.of("4711@shop-0"));
      String because = "seed " + seed + ": " + written;
      assertEquals(instance, read(InstanceFormat.escape(instance.id()), written), because);
      JsonNode tree = jackson.readTree(written.toByteArray());
      assertEquals(texts[0], tree.get("id").textValue(), because);
      assertEquals(texts[3], tree.get("metadata").get(texts[2]).textValue(), because);
    }
  }

  @Test
  void whatOthersWriteIsRead() {
    String json =
        "\ufeff{\r\n\t\"port\" : 8080, \"address\": \"10.0.0.7\", \"id\": \"\\u00611\","
            + " \"tags\": [1, -2.5e+3, true, null, {\"x\": [] }], \"weight\": 0.5 }\r\n";
    assertEquals(PLAIN, read("a1", Bytes.utf8(json)));
    assertEquals(PLAIN, read("%611", Bytes.utf8(json)));
  }

  @Test
  void whatIsNotUsableIsRefusedWithItsKeyAndTheReason() {
    assertRefused("", "not valid JSON");
    assertRefused("[]", "not a JSON object");
    assertRefused("{\"id\":\"a1\"}", "address");
    assertRefused("{\"id\":\"a1\",\"address\":\"h\",\"port\":\"80\"}", "port");
    assertRefused("{\"id\":\"a1\",\"address\":\"h\",\"port\":0}", "port");
    assertRefused("{\"id\":\"a1\",\"address\":\"h\",\"port\":70000}", "port");
    assertRefused("{\"id\":\"a1\",\"address\":\"h\",\"port\":8e1}", "port");
    assertRefused("{\"id\":\"a1\",\"address\":\"\",\"port\":80}", "address");
    assertRefused("{\"id\":\"b2\",\"address\":\"h\",\"port\":80}", "does not match its key");
    assertRefused("{\"id\":\"a1\",\"id\":\"a1\"}", "duplicate field");
    assertRefused("{\"id\":\"a1\",}", "not valid JSON");
    assertRefused("{\"id\":\"a1\"} x", "not valid JSON");
    assertRefused("{\"id\":\"a1", "not valid JSON");
    assertRefused("{\"id\":\"\\x\"}", "not valid JSON");
    assertRefused("{\"id\":\"\\u12", "not valid JSON");
    assertRefused("{\"id\":\"\\uzzzz\"}", "not valid JSON");
    assertRefused("{id:\"a1\"}", "not valid JSON");
    assertRefused("{\"x\":" + "[".repeat(100_000), "not valid JSON");
    assertRefused(
        "{\"id\":\"a1\",\"address\":\"h\",\"port\":80,\"metadata\":{\"n\":1}}", "metadata \"n\"");
    Bytes latin1 = Bytes.of(new byte[] {'"', (byte) 0xe9, '"'});
    assertThrows(HoldfastException.class, () -> read("a1", latin1));
    assertThrows(
        HoldfastException.class, () -> read("%zz", InstanceFormat.write(PLAIN, Optional.empty())));
  }

  @Test
  void instancesThatNobodyCouldReachAreRefused() {
    assertThrows(HoldfastException.class, () -> ServiceInstance.of("", "h", 1));
    assertThrows(HoldfastException.class, () -> ServiceInstance.of("a", "", 1));
    assertThrows(HoldfastException.class, () -> ServiceInstance.of("a", "h", 65536));
    assertThrows(HoldfastException.class, () -> ServiceInstance.of("\ud83d", "h", 1));
  }
}
