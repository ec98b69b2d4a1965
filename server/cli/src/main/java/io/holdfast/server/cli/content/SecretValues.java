package io.holdfast.server.cli.content;

import com.google.common.collect.Lists;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.cli.plan.SecretKeys;
import io.holdfast.server.cli.rpc.KeyContent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Asks the store which values are secrets, for the commands that copy or write values. */
public final class SecretValues {
  /** Matches a property reference without a default value, such as {@code ${DB_PASSWORD}}. */
  public static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]++:?}");

  private static final int REVISIONS_PER_REQUEST = 100;

  private SecretValues() {}

  /** Returns whether a value is only a reference, and so discloses no secret. */
  public static boolean isPlaceholder(String value) {
    return PLACEHOLDER.matcher(value).matches();
  }

  /**
   * Returns the keys whose given or stored value is masked as a secret.
   *
   * @param root the key prefix of the layers, if the user has named it
   */
  public static SortedSet<String> among(
      Connection store, Map<Bytes, KeyContent> values, Optional<String> root) {
    List<Change> puts =
        values.entrySet().stream()
            .map(one -> new Change(one.getKey(), Optional.empty(), Optional.of(one.getValue())))
            .toList();
    List<List<KeyChange>> revisions =
        new Changes(puts, List.of())
            .steps().stream()
                .map(step -> step.stream().map(one -> one.putAt(one.key())).toList())
                .toList();
    SortedSet<String> secrets = new TreeSet<>();
    for (List<List<KeyChange>> some : Lists.partition(revisions, REVISIONS_PER_REQUEST)) {
      secrets.addAll(SecretKeys.in(Previewer.of(store, some, Previewer.optionsUnder(root))));
    }
    return secrets;
  }
}
