package io.holdfast.server.cli.content;

import io.holdfast.driver.admin.Preview;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Splits changes into transactions that each pass the schema check. Properties that are only valid
 * together must stay in one transaction, and a value must come before the references to it.
 *
 * @param preview the preview of the transactions, which has refusals if no valid split was found
 */
record ValidSteps(List<List<Change>> all, Preview preview) {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^:}$]++)");

  /**
   * Previews writes, one revision for each list in {@code revisions}, as if those in {@code
   * earlier} had already been written.
   */
  interface Store {
    Preview preview(List<List<Change>> earlier, List<List<Change>> revisions);
  }

  static ValidSteps of(Changes changes, Store store) {
    List<List<Change>> steps = changes.steps();
    Preview preview = store.preview(List.of(), steps);
    if (steps.size() < 2 || !violatesSchema(preview)) {
      return new ValidSteps(steps, preview);
    }
    if (changes.fitsOneRevision()) {
      Preview whole = store.preview(List.of(), changes.order().revisions(changes.all()));
      if (violatesSchema(whole)) {
        return new ValidSteps(steps, whole);
      }
    }
    steps = split(changes.arranged(inDependencyOrder(changes.all())), store);
    return new ValidSteps(steps, store.preview(List.of(), steps));
  }

  /**
   * Splits changes into transactions, shortening each until it passes the schema check. If one
   * fails at every length, the rest is split without checking.
   */
  private static List<List<Change>> split(Changes changes, Store store) {
    List<List<Change>> steps = new ArrayList<>();
    boolean valid = true;
    int start = 0;
    while (start < changes.all().size()) {
      List<Change> longest = changes.stepAt(start);
      int length = longest.size();
      while (valid
          && length > 0
          && violatesSchema(store.preview(steps, List.of(longest.subList(0, length))))) {
        length--;
      }
      valid &= length > 0;
      steps.add(valid ? longest.subList(0, length) : longest);
      start += steps.get(steps.size() - 1).size();
    }
    return steps;
  }

  private static boolean violatesSchema(Preview preview) {
    return preview.refusals().stream().anyMatch(one -> one.kind() == Preview.Kind.SCHEMA);
  }

  /** Orders changes so that referenced properties come first, and deletions last. */
  private static List<Change> inDependencyOrder(List<Change> changes) {
    Set<String> referenced = new HashSet<>();
    for (Change change : changes) {
      REFERENCE.matcher(textOf(change)).results().forEach(one -> referenced.add(one.group(1)));
    }
    return changes.stream().sorted(Comparator.comparing(one -> rank(one, referenced))).toList();
  }

  private static int rank(Change change, Set<String> referenced) {
    if (change.after().isEmpty()) {
      return 3;
    }
    String key = change.key().asUtf8();
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      if (referenced.contains(key.substring(slash + 1).replace('/', '.'))) {
        return textOf(change).contains("${") ? 1 : 0;
      }
    }
    return 2;
  }

  private static String textOf(Change change) {
    return change.after().map(held -> held.value().asUtf8()).orElse("");
  }
}
