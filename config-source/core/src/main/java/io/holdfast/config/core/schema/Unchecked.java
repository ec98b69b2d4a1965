package io.holdfast.config.core.schema;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.text.ShortList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects the validations of an application that its schema cannot express, so that the store
 * cannot check them, each with the reason. Not thread-safe.
 */
public final class Unchecked {
  private static final System.Logger LOG = Loggers.named("internal.schema.Unchecked");
  private static final int NAMES_MAX = 10;

  /**
   * The affected properties, keyed by a list of two texts: the validation, and why the store cannot
   * check it.
   */
  private final Map<List<String>, SortedSet<String>> found =
      new TreeMap<>((one, other) -> one.toString().compareTo(other.toString()));

  public Unchecked() {}

  public Unchecked(Unchecked other) {
    other.found.forEach((check, names) -> found.put(check, new TreeSet<>(names)));
  }

  public void add(String check, String reason) {
    found.computeIfAbsent(List.of(check, reason), first -> new TreeSet<>());
  }

  /**
   * Records a validation of a property that the store cannot perform. The output has the form
   * "CHECK PROPERTY: REASON".
   */
  public void add(String check, String property, String reason) {
    found.computeIfAbsent(List.of(check, reason), first -> new TreeSet<>()).add(property);
  }

  /**
   * Returns one line for each validation that the store cannot perform, with its properties and the
   * reason.
   */
  public List<String> lines() {
    return found.entrySet().stream()
        .map(one -> one.getKey().get(0) + names(one.getValue()) + ": " + one.getKey().get(1))
        .toList();
  }

  /**
   * Logs the command that lists what the store cannot check, because the list itself is too long
   * for a log line.
   */
  public static void log(ApplicationSchema schema, SchemaTarget target) {
    if (!schema.unchecked().isEmpty()) {
      LOG.log(
          System.Logger.Level.INFO,
          "the store cannot check everything that this application reads; `holdfast schema get {0}` lists the exceptions",
          target.prefix());
      schema
          .unchecked()
          .forEach(line -> LOG.log(System.Logger.Level.DEBUG, "not checked: {0}", line));
    }
  }

  private static String names(SortedSet<String> names) {
    return names.isEmpty() ? "" : " " + ShortList.of(names, NAMES_MAX);
  }
}
