package io.holdfast.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Compare.Relation;
import io.holdfast.driver.Compare.Target;
import io.holdfast.driver.KeyRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class ConditionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "c(\"k\") = \"0\" | CREATE_REVISION | EQUAL | 0",
        "create(\"k\")>\"7\" | CREATE_REVISION | GREATER | 7",
        "m('k') != 7 | MOD_REVISION | NOT_EQUAL | 7",
        "mod( k ) < 7 | MOD_REVISION | LESS | 7",
        "ver(\"k\") = 1 | VERSION | EQUAL | 1",
        "version(\"k\") = 1 | VERSION | EQUAL | 1",
        "lease(\"k\") = 1f | LEASE | EQUAL | 31"
      })
  void readsWhatEtcdctlReads(String line, Target target, Relation relation, long number) {
    assertEquals(
        Compare.number(KeyRange.single("k"), target, relation, number), Condition.of(line));
  }

  @Test
  void valuesAreText() {
    Compare expected =
        Compare.value(KeyRange.single("a (b)"), Relation.EQUAL, Bytes.utf8("\"1\" = 1"));
    assertEquals(expected, Condition.of("value(\"a (b)\") = \"\\\"1\\\" = 1\""));
    assertEquals(expected, Condition.of(" val('a (b)') = '\"1\" = 1' "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mod(k) = x",
        "mode(k) = 1",
        "mod(k) == 1",
        "mod(k) = 1 2",
        "put a b",
        "mod() = 1"
      })
  void saysWhatIsWrong(String line) {
    assertThrows(IllegalArgumentException.class, () -> Condition.of(line));
  }
}
