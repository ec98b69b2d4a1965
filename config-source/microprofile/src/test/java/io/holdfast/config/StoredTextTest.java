package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.smallrye.config.SmallRyeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What SmallRye Config makes of stored text that looks like an expression. */
@Tag("process")
class StoredTextTest extends ApplicationWithStore {
  private void putLiteral(String name, String value) {
    String key = "config/demo/" + name;
    connection.txn(
        TxnRequest.of(
            PutRequest.of(key, value),
            PutRequest.of(key + "\0content-type", "text/plain; charset=utf-8; literal=true")));
  }

  @Test
  void aLiteralValueArrivesAsItWasWritten() {
    List<String> pieces =
        List.of("$", "$$", "${", "}", "{", "\\", "#{", ":", "::", "a", ",", " ", "\n", "${a}");
    Random random = new Random(Long.getLong("holdfast.seed", 1));
    List<String> texts = new ArrayList<>(List.of("pa$$word"));
    while (texts.size() < 200) {
      texts.add(
          random
              .ints(1 + random.nextInt(7), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining()));
    }
    connection.put("config/demo/a", "expanded");
    for (int i = 0; i < texts.size(); i++) {
      putLiteral("v" + i, texts.get(i));
      set("local" + i, "<${v" + i + "}>");
    }
    SmallRyeConfig config = config();
    for (int i = 0; i < texts.size(); i++) {
      assertEquals(texts.get(i), config.getValue("v" + i, String.class));
      assertEquals("<" + texts.get(i) + ">", config.getValue("local" + i, String.class));
    }
  }

  @Test
  void aValueIsLiteralUntilItIsWrittenOtherwise() throws InterruptedException {
    putLiteral("log.json", "a: $$");
    SmallRyeConfig config = config();
    assertEquals("a: $$", config.getValue("log.json", String.class));
    connection.put("config/demo/db/password", "pa${ss:}word");
    await(() -> "paword".equals(config.getConfigValue("db.password").getValue()));
    putLiteral("db/password", "pa${ss:}word");
    await(() -> "pa${ss:}word".equals(config.getConfigValue("db.password").getValue()));
    connection.put("config/demo/db/password", "pa${ss:}word");
    await(() -> "paword".equals(config.getConfigValue("db.password").getValue()));
  }

  @Test
  void aLiteralValueHasNoEscapesWhereExpressionsAreDisabled() {
    set("mp.config.property.expressions.enabled", "false");
    putLiteral("db/password", "pa$$word${a}");
    assertEquals("pa$$word${a}", config().getValue("db.password", String.class));
  }

  @Test
  void anExpressionIsOnlyANameToLookUp() {
    connection.put("config/demo/el", "#{1+1} ${1+1:no such property} {config:a}");
    connection.put("config/demo/call", "${java.lang.System::exit}");
    SmallRyeConfig config = config();
    assertEquals("#{1+1} no such property {config:a}", config.getValue("el", String.class));
    assertThrows(NoSuchElementException.class, () -> config.getValue("call", String.class));
  }
}
