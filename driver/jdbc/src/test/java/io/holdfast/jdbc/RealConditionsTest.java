package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random conditions on random keys find what the same conditions find in Java. */
@Tag("process")
@Tag("driver-features")
class RealConditionsTest {
  private static final int KEYS = 200;
  private static final int QUERIES = 300;

  /** Few letters, so that keys begin alike; some whose order differs between Java and the store. */
  private static final List<String> LETTERS =
      List.of(
          "a",
          "b",
          "c",
          "/",
          "_",
          "%",
          "é",
          "\uD7FF",
          "\uE000",
          "\uFFFD",
          "😀",
          "😁",
          "\uDBFF\uDFFF");

  private static final Comparator<String> ORDER = Comparator.comparing(Bytes::utf8);

  /** A condition in SQL, with its parameters, and in Java. */
  private record Condition(String sql, List<String> parameters, Predicate<String> test) {}

  private final long seed = Long.getLong("holdfast.seed", System.nanoTime());
  private final Random random = new Random(seed);

  @Test
  void conditionsMeanTheSameAsInJava() throws SQLException {
    System.out.println("seed " + seed);
    try (RealStore server = RealStore.borrow();
        io.holdfast.driver.Connection store = Drivers.connect(server.url())) {
      TreeSet<String> keys = new TreeSet<>(ORDER);
      while (keys.size() < KEYS) {
        keys.add(letters(1, 5));
      }
      for (List<String> some : inParts(List.copyOf(keys))) {
        store.txn(
            TxnRequest.of(
                some.stream().map(key -> PutRequest.of(key, key)).toArray(Operation[]::new)));
      }
      try (Connection jdbc = DriverManager.getConnection("jdbc:" + server.url())) {
        for (int query = 0; query < QUERIES; query++) {
          compare(jdbc, keys, condition(2));
        }
      }
    }
  }

  /** A transaction takes 128 operations. */
  private static List<List<String>> inParts(List<String> keys) {
    return List.of(keys.subList(0, KEYS / 2), keys.subList(KEYS / 2, KEYS));
  }

  private void compare(Connection jdbc, NavigableSet<String> keys, Condition condition)
      throws SQLException {
    boolean descending = random.nextBoolean();
    int limit = random.nextInt(4) == 0 ? 1 + random.nextInt(20) : KEYS;
    List<String> expected =
        (descending ? keys.descendingSet() : keys)
            .stream().filter(condition.test()).limit(limit).toList();
    String sql =
        "SELECT value FROM kv WHERE "
            + condition.sql()
            + (descending ? " ORDER BY key DESC" : " ORDER BY key")
            + " LIMIT "
            + limit;
    List<String> found = new ArrayList<>();
    try (PreparedStatement statement = jdbc.prepareStatement(sql)) {
      for (int index = 0; index < condition.parameters().size(); index++) {
        statement.setString(index + 1, condition.parameters().get(index));
      }
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getString(1));
        }
      }
    }
    assertEquals(expected, found, () -> "seed " + seed + ": " + sql + condition.parameters());
  }

  private Condition condition(int depth) {
    int kind = random.nextInt(depth == 0 ? 8 : 11);
    return switch (kind) {
      case 0 -> comparison("=", key -> key == 0);
      case 1 -> comparison("<", key -> key < 0);
      case 2 -> comparison("<=", key -> key <= 0);
      case 3 -> comparison(">", key -> key > 0);
      case 4 -> comparison(">=", key -> key >= 0);
      case 5 -> comparison("<>", key -> key != 0);
      case 6 -> like();
      case 7 -> in();
      case 8 -> {
        Condition not = condition(depth - 1);
        yield new Condition("NOT (" + not.sql() + ")", not.parameters(), not.test().negate());
      }
      default -> both(condition(depth - 1), condition(depth - 1), kind == 9);
    };
  }

  private Condition comparison(String operator, Predicate<Integer> holds) {
    String operand = letters(0, 3);
    // As a literal it is known when the query is planned, as a parameter it is not.
    return random.nextBoolean()
        ? new Condition(
            "key " + operator + " ?",
            List.of(operand),
            key -> holds.test(ORDER.compare(key, operand)))
        : new Condition(
            "key " + operator + " '" + operand + "'",
            List.of(),
            key -> holds.test(ORDER.compare(key, operand)));
  }

  private Condition like() {
    String prefix = letters(0, 3);
    boolean open = random.nextInt(4) > 0;
    String pattern = prefix.replaceAll("([%_])", "\\\\$1") + (open ? "%" : "");
    Predicate<String> test = key -> open ? key.startsWith(prefix) : key.equals(prefix);
    return random.nextBoolean()
        ? new Condition("key LIKE ?", List.of(pattern), test)
        : new Condition("key LIKE '" + pattern + "'", List.of(), test);
  }

  private Condition in() {
    List<String> some =
        IntStream.range(0, 1 + random.nextInt(5)).mapToObj(any -> letters(1, 2)).toList();
    String marks = some.stream().map(any -> "?").collect(Collectors.joining(", "));
    return new Condition("key IN (" + marks + ")", some, some::contains);
  }

  private static Condition both(Condition left, Condition right, boolean and) {
    List<String> parameters = new ArrayList<>(left.parameters());
    parameters.addAll(right.parameters());
    return new Condition(
        "(" + left.sql() + (and ? " AND " : " OR ") + right.sql() + ")",
        parameters,
        and ? left.test().and(right.test()) : left.test().or(right.test()));
  }

  private String letters(int least, int most) {
    return IntStream.range(0, least + random.nextInt(most - least + 1))
        .mapToObj(any -> LETTERS.get(random.nextInt(LETTERS.size())))
        .collect(Collectors.joining());
  }
}
