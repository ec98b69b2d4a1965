package io.holdfast.formats.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.flags.FlagControls.Row;
import io.holdfast.formats.flags.FlagControls.Span;
import io.holdfast.formats.keys.Secrets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class FlagDocumentTest {
  private static final String SWITCH =
      "'state':'ENABLED','variants':{'on':true,'off':false},'defaultVariant':'off'";
  private static final String SHOP =
      """
      {'flags': {
        'express': {@, 'targeting':{'if':[{'$ref':'staff'},'on',{'fractional':[['on',10],['off',90]]}]}},
        'password-reset': {@}},
       '$evaluators': {'staff':{'$ref':'mail'},'mail':{'ends_with':[{'var':'email'},'@example.com']}}}
      """
          .replace("@,", SWITCH + ",")
          .replace("{@}", "{" + SWITCH + "}");

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String changes(String before, String after) {
    return FlagComparison.of(json(before), json(after)).orElseThrow().stream()
        .map(one -> one.name() + ": " + one.before().orElse("-") + " -> " + one.after().orElse("-"))
        .collect(Collectors.joining("; "))
        .replace('"', '\'');
  }

  @Test
  void anInvalidFlagLeavesTheOthersValid() {
    FlagDocument document = FlagDocument.read(json(SHOP.replace("'off'}}", "'of'}}")));
    assertEquals(Set.of("express"), document.flags().keySet());
    assertEquals(
        List.of("invalid flag password-reset: defaultVariant must be one of [on, off], not \"of\""),
        document.problems());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          10],['off',90 | 25],['off',75 | express: 10% -> 25%
          10],['off',90 | 1],['off',999 | express: 10% -> 0.1%
          'off'}}       | 'on'}}        | password-reset: default off -> default on
          t': {'state':'ENABLED' | t': {'state':'DISABLED' | password-reset: enabled -> disabled
          'off'}}       | 'off','description':'x'}} | password-reset: no description -> description 'x'
          'flags': {    | 'metadata':{'a':1},'flags':{ | (metadata): - -> {'a': 1}
          'flags': {    | 'flags':{     | ``
          """)
  void aChangeIsShownByWhatDiffers(String from, String to, String expected) {
    assertEquals(expected, changes(SHOP, SHOP.replace(from, to)));
  }

  @Test
  void aChangedRuleIsNotHiddenByItsPercentage() {
    String changed = changes(SHOP, SHOP.replace("'on',{", "'off',{").replace(",10]", ",90]"));
    assertTrue(
        changed.matches("express: 10%, targeting .*'on', .* -> 50%, targeting .*'off', .*"),
        changed);
    assertTrue(changes(SHOP, SHOP.replace("10],['off',90", "1],['off',9")).startsWith("express: "));
    assertTrue(changes(SHOP, SHOP.replace(".com", ".org")).endsWith(".org']} (used by express)"));
    assertEquals(Optional.empty(), FlagComparison.of(json(SHOP), "{"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['on',10]       | ['onn',10]      | targeting must return one of [on, off], not 'onn'
          'on',{          | 'OFF',{         | targeting must return one of [on, off], not 'OFF'
          'on',{          | true,{          | targeting must return one of [on, off], not 'true'
          ['off',90]      | ['db://a:pw@b'] | [on, off]; its result number 3 is none of them
          'off', 't       | 'hunter', 't    | defaultVariant must be one of [on, off]
          {'$ref':'mail'} | {'$ref':'mial'} | one of the $evaluators [staff, mail], not 'mial'
          """)
  void aRefusalQuotesAMisspelledNameButNoValue(String from, String to, String end) {
    String problem = FlagDocument.read(json(SHOP.replace(from, to))).problems().get(0);
    assertTrue(problem.endsWith(json(end)), problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'if':[{'sem_ver':[@,'=>','1.0.0']},'on']}  | its comparison is not one of
          {'if':[{'sem_ver':[@,'>=','one']},'on']}    | a version is not of the form
          {'if':[{'sem_ver':[@,'1.0.0']},'on']}       | it needs a version, a comparison
          {'if':[{'ends_with':[@]},'on']}             | ends_with never matches
          {'if':[{'starts_with':[@,['a','b']]},'on']} | starts_with never matches
          {'if':[{'!':{'==':[@]}},'on']}              | == needs two arguments
          {'if':[{'var':'$flagd.timestmap'},'on']}    | unknown member of $flagd
          {'ends_with':[@,'x']}                       | use if to return one of [on, off]
          {'and':[{'<':[@,1]},'on']}                  | use if to return one of [on, off]
          {'if':[@,'on',{'in':[@,['a']]}]}            | use if to return one of [on, off]
          {'or':[@,'of']}                             | a value that is not one of [on, off]
          {'if':[@,1,0]}                              | a value that is not one of [on, off]
          {'fractional':[['on',-10],['off',90]]}      | a negative weight
          {'fractional':[@,['on',0],['off',0]]}       | must add up to
          {'fractional':[['on',2e9],['off',2e9]]}     | must add up to
          {'fractional':[['on',0],['off',@]]}         | ``
          {'fractional':[['on'],['off',0]]}           | ``
          {'if':[{'sem_ver':[@,'^',2]},'on',null]}    | ``
          {'if':[{'sem_ver':['v1.2-rc.1',@,@]},'on']} | ``
          {'if':[{'var':'$flagd.timestamp'},'on']}    | ``
          {'or':[@,'off']}                            | ``
          """)
  void aRuleThatCannotWorkIsValidAndHasAWarning(String rule, String expected) {
    String text = "{'flags':{'f':{%s,'targeting':%s}}}".formatted(SWITCH, rule);
    FlagDocument document = FlagDocument.read(json(text.replace("@", "{'var':'v'}")));
    assertEquals(List.of(), document.problems());
    List<String> warnings = document.warnings().toList();
    assertEquals(expected.isEmpty() ? 0 : 1, warnings.size(), warnings::toString);
    assertTrue(warnings.stream().allMatch(one -> one.contains(expected)), warnings::toString);
  }

  @Test
  void aConditionMaySelectVariantsNamedTrueAndFalse() {
    String flag = "'state':'ENABLED','variants':{'true':1,'false':2},'targeting':{'<':[1,2]}";
    FlagDocument document = FlagDocument.read(json("{'flags':{'f':{" + flag + "}}}"));
    assertEquals(Set.of("f"), document.flags().keySet());
    assertEquals(List.of(), document.warnings().toList());
  }

  @Test
  void aRefusalOfYamlSaysSo() {
    for (String start : List.of("", "\ufeff", "# Flags\r\n---\r\n", "$schema: x\n")) {
      String problem = FlagDocument.read(start + "flags:\n  a: {}\n").problems().get(0);
      assertTrue(problem.endsWith("YAML is not supported, so convert it to JSON"), problem);
    }
    assertFalse(FlagDocument.read("{\nflags: {}}").problems().get(0).contains("YAML"));
  }

  @Test
  void aRuleIsShownWithItsWeights() {
    String split = "[['on', 10], ['off', 90]]";
    assertTrue(changes("", SHOP).contains(split), changes("", SHOP));
    Row row = FlagControls.of(json(SHOP), FlagDocument.read(json(SHOP))).get(0);
    assertTrue(row.summary().contains(json(split)), row.summary());
    String swapped = changes(SHOP, SHOP.replace("['on',10],['off',90]", "['off',90],['on',10]"));
    assertTrue(swapped.contains(split) && swapped.contains("[['off', 90], ['on', 10]]"), swapped);
  }

  @Test
  void theOrderOfFieldsIsNotAChange() {
    String sorted = SHOP.replace("'on':true,'off':false", "'off':false,'on':true");
    assertEquals(
        "express: 10% -> 25%", changes(SHOP, sorted.replace("10],['off',90", "25],['off',75")));
    assertEquals(
        "f: variants {'on': true, 'off': false} -> variants {'on': false, 'off': true}",
        changes(
            "{'flags':{'f':{'variants':{'on':true,'off':false}}}}",
            "{'flags':{'f':{'variants':{'off':true,'on':false}}}}"));
    assertEquals(
        "(metadata): {'b': [{'y': 1, 'x': 2}], 'a': 1} -> {'b': [{'y': 1, 'x': 2}], 'a': 2}",
        changes(
            "{'flags':{},'metadata':{'b':[{'y':1,'x':2}],'a':1}}",
            "{'flags':{},'metadata':{'a':2,'b':[{'x':2,'y':1}]}}"));
  }

  @Test
  void aLongListIsShownOnlyNearItsChange() {
    String users = IntStream.range(0, 2000).mapToObj(id -> "'u" + id + "'").toList().toString();
    String before = SHOP.replace("'@example.com'", users);
    String changed = changes(before, before.replace("'u1000'", "'new'"));
    assertTrue(changed.length() < 250 && changed.matches(".*u1000.* -> .*new.*"), changed);
  }

  @Test
  void anEditReplacesOnlyItsValue() {
    String text =
        "\ufeff"
            + json(
                SHOP.replace("{'flags'", "{'$a':['\\'}, \ud83d\ude00',-1e3,null,{}],\r\n'flags'"));
    List<Row> rows = FlagControls.of(text, FlagDocument.read(text));
    FlagControls.Percentage share = rows.get(0).percentage().orElseThrow();
    assertEquals("10", share.value().toPlainString());
    assertEquals(text.replace(",10]", ",5]"), edited(text, share.on(), "5"));
    assertEquals(text.replace(",90]", ",5]"), edited(text, share.off(), "5"));
    assertEquals(Optional.empty(), rows.get(0).value());
    FlagControls.Toggle value = rows.get(1).value().orElseThrow();
    assertEquals(
        "password-reset: default off -> default on",
        changes(text, edited(text, value.span(), value.opposite())));
    FlagControls.Toggle state = rows.get(0).enabled().orElseThrow();
    assertEquals(
        "express: enabled -> disabled",
        changes(text, edited(text, state.span(), state.opposite())));
  }

  private static String edited(String text, Span span, String part) {
    return text.substring(0, span.from()) + part + text.substring(span.to());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'on':true,'off':false | 'on':'postgres://app:pw@db','off':''
          'on':true,'off':false | 'on':{'password':'x'},'off':{}
          'on':true,'off':false | 'on':{'name':'DB_PASSWORD','value':'x'},'off':{}
          'on':true,'off':false | 'on':'app:pw@db','off':''
          '@example.com'        | 'Bearer abc'
          {'flags'              | {'api-key':'x','flags'
          'express':            | 'token':'x','express':
          {'flags'              | {{'flags'
          """)
  void theNameOfAFlagIsNotASecretButItsContentMayBe(String from, String to) {
    assertFalse(Secrets.isIn(json(SHOP)));
    assertTrue(Secrets.isIn(json(SHOP.replace(from, to))));
  }
}
