package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.keys.SpelText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.OpMinus;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/** Spring's parser confirms that an accepted value adds no code to the application's expression. */
@Tag("process")
@Tag("contract")
class SpelTextIT {
  private static final List<String> PIECES =
      List.of(
          "'", "\"", "''", "{", "}", "#{", "#", ",", ":", " ", "1", "-", "+", ".", "a", "true", "(",
          ")", "[", "]", "?", "@", "T(a)", "a()", "'a'", "{a:1}", "=", "0x", "e", "\0", "\\");

  /** A percent sign stands for the stored value. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "%",
        "#%",
        "%{a}",
        "#{%}",
        "#{{%}}",
        "#{'%'.split(',')}",
        "#{\"%\" + 'a'}",
        "#{f(%, 'a')}",
        "#{a ? % : b}",
        "#{{%: 1}}",
        "#{a[%]}",
        "%#{a}",
        "#{a}%"
      })
  void acceptedValuesAreOnlyData(String template) {
    String[] around = template.split("%", -1);
    List<String> own = codeOf(around[0] + 1 + around[1]).orElseThrow();
    Random random = new Random(Long.getLong("holdfast.seed", 1));
    int compared = 0;
    for (int i = 0; i < 5000; i++) {
      String value =
          random
              .ints(1 + random.nextInt(5), 0, PIECES.size())
              .mapToObj(PIECES::get)
              .collect(Collectors.joining());
      if (SpelText.check(around[0], value, around[1]).isEmpty()) {
        Optional<List<String>> code = codeOf(around[0] + value + around[1]);
        code.ifPresent(found -> assertEquals(own, found, value));
        compared += code.isPresent() ? 1 : 0;
      }
    }
    assertTrue(compared > 100, "compared: " + compared);
  }

  /** The nodes that are not data; empty if Spring cannot parse the text, and so runs nothing. */
  private static Optional<List<String>> codeOf(String text) {
    Expression parsed;
    try {
      parsed = new SpelExpressionParser().parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
    } catch (RuntimeException invalid) {
      return Optional.empty();
    }
    List<String> code = new ArrayList<>();
    for (Expression part :
        parsed instanceof CompositeStringExpression all
            ? all.getExpressions()
            : new Expression[] {parsed}) {
      if (part instanceof SpelExpression expression) {
        code.add("expression");
        collect(expression.getAST(), code);
      }
    }
    return Optional.of(code);
  }

  private static void collect(SpelNode node, List<String> code) {
    boolean isSign =
        (node instanceof OpMinus || node instanceof OpPlus) && node.getChildCount() == 1;
    if (!(isSign
        || node instanceof Literal
        || node instanceof InlineList
        || node instanceof InlineMap)) {
      code.add(node.getClass().getSimpleName());
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      boolean isKey = node instanceof InlineMap && i % 2 == 0;
      if (!(isKey && node.getChild(i) instanceof PropertyOrFieldReference)) {
        collect(node.getChild(i), code);
      }
    }
  }
}
