package io.holdfast.openfeature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.ImmutableStructure;
import dev.openfeature.sdk.MutableContext;
import dev.openfeature.sdk.ProviderEvaluation;
import dev.openfeature.sdk.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class HoldfastProviderTest {
  private static final String SWITCH = "'state':'ENABLED','variants':{'true':true,'false':false}";

  private static HoldfastProvider provider(String fields) {
    String json =
        "{'metadata':{'team':'a','level':1},'flags':{'f':{"
            + fields
            + "}},'$evaluators':{"
            + "'staff':{'ends_with':[{'var':'email'},'@example.com']},'loop':{'!':{'$ref':'loop'}}}}";
    FlagDefinitions definitions = FlagDefinitions.valueOf(json.replace("'", "\""));
    Map<String, String> properties =
        Map.of(
            "features.f",
            "true",
            "features.fast",
            "ON",
            "features.size",
            "3",
            "features.box",
            "{\"depth\":2}",
            "db.password",
            "secret");
    return new HoldfastProvider(
        () -> definitions, name -> Optional.ofNullable(properties.get(name)));
  }

  @Test
  void propertiesBelowThePrefixAreFlags() {
    HoldfastProvider flags = provider(SWITCH + ",'defaultVariant':'false'");
    assertFalse(flags.getBooleanEvaluation("f", true, null).getValue());
    assertTrue(flags.getBooleanEvaluation("fast", false, null).getValue());
    assertEquals(3, flags.getIntegerEvaluation("size", 0, null).getValue());
    assertEquals(3.0, flags.getDoubleEvaluation("size", 0.0, null).getValue());
    assertEquals("3", flags.getStringEvaluation("size", "", null).getValue());
    assertEquals(
        Map.of("depth", 2),
        flags.getObjectEvaluation("box", new Value(), null).getValue().asStructure().asObjectMap());
    assertEquals(
        ErrorCode.TYPE_MISMATCH, flags.getBooleanEvaluation("size", true, null).getErrorCode());
    assertEquals(
        ErrorCode.TYPE_MISMATCH, flags.getIntegerEvaluation("fast", 0, null).getErrorCode());
    assertEquals(
        ErrorCode.FLAG_NOT_FOUND,
        flags.getStringEvaluation("db.password", "", null).getErrorCode());
  }

  @Test
  void aDisabledFlagReturnsTheCallersDefaultAndItsMetadata() {
    ProviderEvaluation<Integer> result =
        provider(
                "'state':'DISABLED','variants':{'a':1},'defaultVariant':'a','metadata':{'team':'b'}")
            .getIntegerEvaluation("f", 7, null);
    assertEquals("7 DISABLED", result.getValue() + " " + result.getReason());
    assertEquals("b", result.getFlagMetadata().getString("team"));
    assertEquals(1, result.getFlagMetadata().getInteger("level"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {}                                                       | false STATIC
          {'$ref':'staff'}                                         | true TARGETING_MATCH
          {'starts_with':[{'var':'email'},'bo']}                   | false TARGETING_MATCH
          {'starts_with':[{'var':'id'},'1']}                       | false DEFAULT
          {'===':[{'cat':[{'var':'id'},{'var':'no'}]},'12345678']} | true TARGETING_MATCH
          {'>':[{'var':'$flagd.timestamp'},1700000000]}            | true TARGETING_MATCH
          {'sem_ver':['v1.10','>','1.9.3+build']}                  | true TARGETING_MATCH
          {'sem_ver':['1.0.0-rc.9','<','1.0.0-rc.10']}             | true TARGETING_MATCH
          {'sem_ver':['1.0.0-rc','>=',1]}                          | false TARGETING_MATCH
          {'sem_ver':['1.2.0','~','1.3.0']}                        | false TARGETING_MATCH
          {'sem_ver':['latest','=','1']}                           | false DEFAULT
          {'fractional':[['true',1]]}                              | false DEFAULT
          {'fractional':[{'var':'id'},['false',0],['true']]}       | true TARGETING_MATCH
          {'var':'email'}                                          | null ERROR
          {'==':[1]}                                               | false TARGETING_MATCH
          """)
  void aRuleSelectsTheVariant(String rule, String expected) {
    EvaluationContext anonymous =
        new MutableContext().add("email", "al@example.com").add("id", 12345678);
    ProviderEvaluation<Boolean> result =
        provider(SWITCH + ",'defaultVariant':'false','targeting':" + rule)
            .getBooleanEvaluation("f", false, anonymous);
    assertEquals(expected, result.getVariant() + " " + result.getReason());
  }

  private static Set<Integer> usersAt(int percent) {
    HoldfastProvider flags =
        provider(
            SWITCH
                + ",'targeting':{'fractional':[['true',"
                + percent
                + "],['false',"
                + (100 - percent)
                + "]]}");
    return IntStream.range(0, 10_000)
        .filter(
            user ->
                flags.getBooleanEvaluation("f", false, new ImmutableContext("u" + user)).getValue())
        .boxed()
        .collect(Collectors.toSet());
  }

  /** The expected variants are those that flagd 0.19 gives. */
  @Test
  void aValueOfAnyTypeGetsTheVariantThatFlagdGives() {
    Map<String, Object> object = Map.of("bb", Arrays.asList(1, null), "c", "é");
    Map<Object, Integer> variants =
        Map.of(
            "7", 56, 7, 40, 7.0, 40, -300L, 18, 1.5, 8, 0.1, 2, 100000.5, 42, 1e19, 52, true, 19,
            object, 13);
    variants.forEach(
        (value, variant) -> {
          List<Object> arguments = new ArrayList<>(List.of(value));
          IntStream.range(0, 100).forEach(one -> arguments.add(List.of(one, 1)));
          assertEquals(variant, Targeting.fractional(arguments, Map.of()), value::toString);
        });
  }

  @Test
  void raisingAPercentageKeepsItsUsers() {
    // As many as flagd 0.19 selects.
    assertEquals(978, usersAt(10).size());
    assertTrue(usersAt(25).containsAll(usersAt(10)));
    assertEquals(10_000, usersAt(100).size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          @,                                            | malformed JSON at line 1
          @,'state':'DISABLED'                          | duplicate name
          'state':'on'                                  | invalid flag f: state must be
          'state':'ENABLED','variants':{'a':1,'b':'1'}  | the same type
          @,'defaultVariant':'on'                       | defaultVariant must be
          @,'targetting':{}                             | unknown field targetting
          @,'targeting':{'log':1}                       | unknown operator log
          @,'targeting':{'!':1,'!!':1}                  | exactly one operator
          @,'targeting':{'$ref':'stuff'}                | must name one of
          @,'targeting':{'$ref':'loop'}                 | circular
          @,'targeting':{'if':[1,'true','flase']}       | targeting must return
          @,'targeting':{'fractional':[['on',1]]}       | targeting must return
          @,'targeting':{'fractional':[['true',0.1]]}   | whole number
          @,'targeting':{'fractional':[['true','10%']]} | whole number
          @,'targeting':{'fractional':[]}               | whole number
          """)
  void anInvalidDefinitionIsRejectedWithItsReason(String fields, String reason) {
    assertRejected(reason, () -> provider(fields.replace("@", SWITCH)));
  }

  @Test
  void nestingAndExpansionAreBounded() {
    assertRejected("nesting", () -> FlagDefinitions.valueOf("[".repeat(100_000)));
    String doubling =
        IntStream.range(0, 40)
            .mapToObj(i -> "'r%d':[{'$ref':'r%d'},{'$ref':'r%2$d'}],".formatted(i, i + 1))
            .collect(Collectors.joining());
    String json =
        "{'flags':{'f':{%s,'targeting':{'$ref':'r0'}}},'$evaluators':{%s'r40':true}}"
            .formatted(SWITCH, doubling);
    assertRejected("expand", () -> FlagDefinitions.valueOf(json.replace('\'', '"')));
  }

  private static String outcome(String rule, EvaluationContext context) {
    ProviderEvaluation<Boolean> result =
        provider(SWITCH + ",'targeting':" + rule).getBooleanEvaluation("f", false, context);
    return result.getErrorCode() == null ? result.getVariant() : result.getErrorCode().name();
  }

  @Test
  void everyKindOfNumberInTheContextIsANumber() throws InstantiationException {
    for (Number seven :
        List.<Number>of(7L, 7f, (short) 7, new BigDecimal("7.00"), BigInteger.valueOf(7))) {
      Value value = new Value(seven);
      Value nested = new Value(new ImmutableStructure(Map.of("all", new Value(List.of(value)))));
      EvaluationContext context = new ImmutableContext(Map.of("n", value, "cart", nested));
      assertEquals("true", outcome("{'===':[{'var':'n'},7]}", context), seven.getClass().getName());
      assertEquals("true", outcome("{'in':[7,{'var':'cart.all'}]}", context));
    }
    EvaluationContext context =
        new ImmutableContext(
            Map.of(
                "rate", new Value((Object) 0.1f), "id", new Value((Object) 1234567890123456789L)));
    assertEquals("true", outcome("{'<=':[{'var':'rate'},0.1]}", context));
    assertEquals("true", outcome("{'in':[{'var':'id'},[1234567890123456789]]}", context));
    assertEquals("false", outcome("{'in':[{'var':'id'},[1234567890123456788]]}", context));
    assertEquals("false", outcome("{'==':[{'var':'id'},'1234567890123456788']}", context));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'==':[{'var':'beta'},true]}                    | false
          {'!=':[{'var':'beta'},true]}                    | true
          {'==':[{'var':'absent'},0]}                     | false
          {'<':[{'var':'since'},'2026-03-01']}            | true
          {'<':['2026-01-01',{'var':'seen'},'2026-02-01']}| true
          {'>=':[{'var':'absent'},0]}                     | true
          {'!!':{'missing':['empty']}}                    | true
          {'!!':{'missing':['beta.level']}}               | true
          {'!!':{'missing':['since']}}                    | false
          {'==':[{'substr':[{'var':'absent'},0,2]},'nu']} | true
          {'==':[{'substr':[{'var':'since'},5,99]},'02-27']} | true
          {'in':[20,{'var':'since'}]}                     | true
          {'some':[{'var':'absent'},true]}                | false
          """)
  void rulesGiveTheResultsOfJavaScript(String rule, String expected) {
    EvaluationContext context =
        new MutableContext()
            .add("beta", "false")
            .add("empty", "")
            .add("since", "2026-02-27")
            .add("seen", Instant.parse("2026-01-15T10:00:00Z"));
    assertEquals(expected, outcome(rule, context));
  }

  @Test
  void anUnusablePropertyIsLoggedOnceWithoutItsValue() {
    List<String> lines = new ArrayList<>();
    Logger log = Logger.getLogger(HoldfastProvider.class.getName());
    log.setFilter(line -> !lines.add(line.getMessage()));
    try {
      HoldfastProvider flags =
          new HoldfastProvider(() -> FlagDefinitions.valueOf(""), name -> Optional.of("flase"));
      assertTrue(flags.getBooleanEvaluation("express", true, null).getValue());
      assertFalse(flags.getBooleanEvaluation("express", false, null).getValue());
    } finally {
      log.setFilter(null);
    }
    assertEquals(
        List.of(
            "the value of features.express is not of type Boolean, so the default in the code"
                + " applies; store a value of that type"),
        lines);
  }

  private static void assertRejected(String reason, Executable parsing) {
    String message = assertThrows(IllegalArgumentException.class, parsing).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
