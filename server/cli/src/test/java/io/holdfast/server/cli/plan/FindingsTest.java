package io.holdfast.server.cli.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class FindingsTest {

  @Test
  void aRefusalOfManyKeysTakesOneLine() {
    List<Finding> findings = new ArrayList<>();
    for (int key = 0; key < 26; key++) {
      findings.add(new Finding(Kind.OTHER, true, 0, "k" + key, "", "shop has no profile qa"));
    }
    findings.add(new Finding(Kind.SCHEMA, true, 0, "size", "size", "size must be a number"));
    List<String> lines = new ArrayList<>();

    Findings.print(findings, lines::add);

    assertEquals(
        List.of(
            "error: k0: shop has no profile qa (and the same for 25 more keys)",
            "error: size: size must be a number"),
        lines);
  }
}
