package io.holdfast.openfeature;

import static io.holdfast.openfeature.Coercion.compare;
import static io.holdfast.openfeature.Coercion.isNothing;
import static io.holdfast.openfeature.Coercion.looselyEqual;
import static io.holdfast.openfeature.Coercion.number;
import static io.holdfast.openfeature.Coercion.strictlyEqual;
import static io.holdfast.openfeature.Coercion.text;
import static io.holdfast.openfeature.Coercion.truthy;

import io.holdfast.formats.flags.Operator;
import io.holdfast.formats.flags.Rule;
import io.holdfast.openfeature.Coercion.Absent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Evaluates rules with the results of JsonLogic's reference implementation. Thread-safe. */
final class JsonLogic {
  private static final Pattern INDEX = Pattern.compile("0|[1-9]\\d{0,8}");

  /**
   * The arguments of the operator being evaluated. Each method evaluates only those that it needs.
   */
  private final List<Rule> arguments;

  private final Object data;

  private JsonLogic(List<Rule> arguments, Object data) {
    this.arguments = arguments;
    this.data = data;
  }

  static Object evaluate(Rule rule, Object data) {
    if (rule instanceof Rule.Operation operation) {
      return new JsonLogic(operation.arguments(), data).apply(operation.operator());
    }
    return rule instanceof Rule.Sequence array
        ? new JsonLogic(array.elements(), data).values()
        : ((Rule.Literal) rule).value();
  }

  private Object apply(Operator operator) {
    return switch (operator) {
      case VAR -> variable(value(0), value(1));
      case MISSING -> missing(values());
      case MISSING_SOME -> missingSome();
      case IF, TERNARY -> choose();
      case AND -> firstThatIs(false);
      case OR -> firstThatIs(true);
      case NOT -> !truthy(value(0));
      case TRUTHY -> truthy(value(0));
      case EQUAL -> looselyEqual(value(0), value(1));
      case NOT_EQUAL -> !looselyEqual(value(0), value(1));
      case STRICT_EQUAL -> strictlyEqual(value(0), value(1));
      case STRICT_NOT_EQUAL -> !strictlyEqual(value(0), value(1));
      case LESS -> ascending(order -> order < 0);
      case AT_MOST -> ascending(order -> order <= 0);
      case GREATER -> compare(value(0), value(1), order -> order > 0);
      case AT_LEAST -> compare(value(0), value(1), order -> order >= 0);
      case ADD -> fold(0, Coercion::leadingNumber, Double::sum);
      case MULTIPLY ->
          arguments.size() < 2
              ? value(0)
              : fold(1, Coercion::leadingNumber, (left, right) -> left * right);
      case SUBTRACT ->
          arguments.size() < 2 ? -number(value(0)) : number(value(0)) - number(value(1));
      case DIVIDE -> number(value(0)) / number(value(1));
      case REMAINDER -> number(value(0)) % number(value(1));
      case MIN -> fold(Double.POSITIVE_INFINITY, Coercion::number, Math::min);
      case MAX -> fold(Double.NEGATIVE_INFINITY, Coercion::number, Math::max);
      case IN -> contains(value(1), value(0));
      case ALL -> all();
      case SOME -> elements().stream().anyMatch(this::matches);
      case NONE -> elements().stream().noneMatch(this::matches);
      case MAP -> newArray(elements().stream().map(element -> value(1, element)));
      case FILTER -> newArray(elements().stream().filter(this::matches));
      case REDUCE -> reduce();
      case MERGE -> merge();
      case CAT -> Coercion.join(values(), "");
      case SUBSTR -> substring(text(value(0)), value(1), value(2));
      case STARTS_WITH -> Targeting.compareTexts(values(), String::startsWith);
      case ENDS_WITH -> Targeting.compareTexts(values(), String::endsWith);
      case SEM_VER -> Targeting.compareVersions(values());
      case FRACTIONAL -> Targeting.fractional(values(), data);
    };
  }

  private Object value(int index) {
    return value(index, data);
  }

  private Object value(int index, Object scope) {
    return index < arguments.size() ? evaluate(arguments.get(index), scope) : Absent.UNDEFINED;
  }

  private List<Object> values() {
    List<Object> values = new ArrayList<>(arguments.size());
    for (Rule argument : arguments) {
      values.add(evaluate(argument, data));
    }
    return values;
  }

  private Object variable(Object path, Object fallback) {
    if (isNothing(path) || path.equals("")) {
      return data;
    }
    Object found = data;
    for (String name : text(path).split("\\.", -1)) {
      found = member(found, name);
    }
    return found instanceof Absent ? (isNothing(fallback) ? null : fallback) : found;
  }

  private static Object member(Object parent, String name) {
    if (parent instanceof Map<?, ?> members) {
      return members.containsKey(name) ? members.get(name) : Absent.UNDEFINED;
    }
    int size =
        parent instanceof List<?> list
            ? list.size()
            : parent instanceof String text ? text.length() : -1;
    if (size >= 0 && name.equals("length")) {
      return size;
    }
    int index = INDEX.matcher(name).matches() ? Integer.parseInt(name) : Integer.MAX_VALUE;
    if (index >= size) {
      return Absent.UNDEFINED;
    }
    return parent instanceof List<?> list
        ? list.get(index)
        : ((String) parent).substring(index, index + 1);
  }

  /**
   * Implements {@code missing}: returns the names that have no value in the data. The names are the
   * arguments, or the elements of the first argument if that is an array.
   */
  private List<Object> missing(List<?> given) {
    List<Object> missing = new ArrayList<>();
    for (Object name : !given.isEmpty() && given.get(0) instanceof List<?> all ? all : given) {
      // Look the name up as JsonLogic's "var" operator does. It is either a path such as
      // "user.email", or an array [path, default].
      Object value =
          name instanceof List<?> pair
              ? variable(member(pair, "0"), member(pair, "1"))
              : variable(name, null);
      if (value == null || value.equals("")) {
        missing.add(name);
      }
    }
    return missing;
  }

  private List<Object> missingSome() {
    Object given = value(1);
    List<?> names = given instanceof List<?> all ? all : Collections.singletonList(given);
    List<Object> missing = missing(names);
    return names.size() - missing.size() >= number(value(0)) ? new ArrayList<>() : missing;
  }

  private Object choose() {
    int at = 0;
    for (; at + 1 < arguments.size(); at += 2) {
      if (truthy(value(at))) {
        return value(at + 1);
      }
    }
    return at < arguments.size() ? value(at) : null;
  }

  /** Returns the first argument whose truthiness is {@code wanted}, or else the last argument. */
  private Object firstThatIs(boolean wanted) {
    Object value = value(0);
    for (int at = 1; at < arguments.size() && truthy(value) != wanted; at++) {
      value = value(at);
    }
    return value;
  }

  /**
   * Implements {@code <} and {@code <=}: compares the first two arguments. With three arguments,
   * tests whether the second lies between the other two.
   *
   * @param wanted tests the sign of a comparison, which is negative if the left side is smaller
   */
  private boolean ascending(IntPredicate wanted) {
    Object middle = value(1);
    return compare(value(0), middle, wanted)
        && (arguments.size() < 3 || compare(middle, value(2), wanted));
  }

  private Object fold(double start, ToDoubleFunction<Object> reader, DoubleBinaryOperator step) {
    return values().stream().mapToDouble(reader).reduce(start, step);
  }

  private static boolean contains(Object whole, Object part) {
    if (whole instanceof List<?> elements) {
      return elements.stream().anyMatch(element -> strictlyEqual(element, part));
    }
    return whole instanceof String text && !text.isEmpty() && text.contains(text(part));
  }

  /** Returns the elements of the first argument, or an empty list if it is not an array. */
  private List<?> elements() {
    return value(0) instanceof List<?> elements ? elements : List.of();
  }

  /** Returns a new list even if it is empty, because arrays are compared by identity. */
  private static List<Object> newArray(Stream<?> elements) {
    return new ArrayList<>(elements.toList());
  }

  private boolean matches(Object element) {
    return truthy(value(1, element));
  }

  private boolean all() {
    List<?> elements = elements();
    return !elements.isEmpty() && elements.stream().allMatch(this::matches);
  }

  private Object reduce() {
    Object result = arguments.size() > 2 ? value(2) : null;
    for (Object element : elements()) {
      Map<String, Object> scope = new HashMap<>();
      scope.put("current", element);
      scope.put("accumulator", result);
      result = value(1, scope);
    }
    return result;
  }

  private List<Object> merge() {
    List<Object> merged = new ArrayList<>();
    for (Object value : values()) {
      merged.addAll(value instanceof List<?> all ? all : Collections.singletonList(value));
    }
    return merged;
  }

  /**
   * Implements {@code substr}. A negative start counts from the end; a negative length is the
   * number of characters to drop from the end.
   */
  private static String substring(String text, Object start, Object length) {
    int offset = (int) number(start);
    String rest =
        text.substring(
            offset < 0 ? Math.max(0, text.length() + offset) : Math.min(offset, text.length()));
    double wanted = length instanceof Absent ? rest.length() : number(length);
    int end = (int) (wanted < 0 ? rest.length() + wanted : wanted);
    return rest.substring(0, Math.max(0, Math.min(end, rest.length())));
  }
}
