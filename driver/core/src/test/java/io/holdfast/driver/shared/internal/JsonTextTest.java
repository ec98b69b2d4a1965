package io.holdfast.driver.shared.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class JsonTextTest {
  @Test
  void keepsTheOrderOfFieldsAndOmitsNulls() {
    Object list = List.of(true, Bytes.utf8("k"), JsonText.id(-1), Map.of());

    assertEquals(
        "{\"z\":1,\"a\":[true,\"aw==\",18446744073709551615,{}]}",
        JsonText.of(JsonText.object("z", 1, "none", null, "a", list)));
  }

  @Test
  void escapesControlCharactersAndUnpairedSurrogates() {
    assertEquals("\"\\\"\\\\/\\n\\u0001é😀\\ud83d\"", JsonText.of("\"\\/\n\1é😀\ud83d"));
  }
}
