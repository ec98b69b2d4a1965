package io.holdfast.formats.flags;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operators of JsonLogic and flagd, without {@code log}, which would print user attributes. */
public enum Operator {
  VAR("var"),
  MISSING("missing"),
  MISSING_SOME("missing_some"),
  IF("if"),
  TERNARY("?:"),
  AND("and"),
  OR("or"),
  NOT("!"),
  TRUTHY("!!"),
  EQUAL("=="),
  NOT_EQUAL("!="),
  STRICT_EQUAL("==="),
  STRICT_NOT_EQUAL("!=="),
  LESS("<"),
  AT_MOST("<="),
  GREATER(">"),
  AT_LEAST(">="),
  ADD("+"),
  SUBTRACT("-"),
  MULTIPLY("*"),
  DIVIDE("/"),
  REMAINDER("%"),
  MIN("min"),
  MAX("max"),
  IN("in"),
  ALL("all"),
  SOME("some"),
  NONE("none"),
  MAP("map"),
  FILTER("filter"),
  REDUCE("reduce"),
  MERGE("merge"),
  CAT("cat"),
  SUBSTR("substr"),
  STARTS_WITH("starts_with"),
  ENDS_WITH("ends_with"),
  SEM_VER("sem_ver"),
  FRACTIONAL("fractional");

  private static final Map<String, Operator> BY_SYMBOL =
      Stream.of(values()).collect(Collectors.toMap(one -> one.symbol, Function.identity()));

  private final String symbol;

  Operator(String symbol) {
    this.symbol = symbol;
  }

  String symbol() {
    return symbol;
  }

  static Optional<Operator> of(String symbol) {
    return Optional.ofNullable(BY_SYMBOL.get(symbol));
  }
}
