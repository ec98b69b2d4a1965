package io.holdfast.server.member.usecase;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.member.replica.PinnedView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that has happened to an application, for webhooks. It contains no value.
 *
 * @param event one of {@code Webhook.EVENTS}
 * @param layers the changed ones that the application reads, which may be shared
 * @param draft its name; empty for a change
 * @param reason the author's message
 * @param detail what the server adds, such as why it rolled back
 * @param timeMillis 0 if unknown; the message then has the time at which it is sent
 * @param page the path of the console's page, unencoded
 * @param approver only for an approval
 * @param restarts only for a completed rollout
 */
public record Notice(
    String event,
    ApplicationKeys application,
    List<String> layers,
    String draft,
    String author,
    Collection<String> properties,
    String reason,
    String detail,
    long timeMillis,
    String page,
    String approver,
    Optional<SkippedApproval> skipped,
    Restarts restarts) {
  private static final int DOCUMENT_BYTES_MAX = 256 << 10;

  /** Whether instances are known to run without the values that a rollout has stored. */
  public enum Restarts {
    NONE,
    /** The leader is restarting them. */
    RUNNING,
    /** Somebody has to restart them. */
    REQUIRED,
    /** No instance had tried the values when they were stored. */
    UNKNOWN
  }

  public Notice(
      String event,
      ApplicationKeys application,
      List<String> layers,
      String draft,
      String author,
      Collection<String> properties,
      String reason,
      String detail,
      long timeMillis,
      String page) {
    this(
        event,
        application,
        layers,
        draft,
        author,
        properties,
        reason,
        detail,
        timeMillis,
        page,
        "",
        Optional.empty(),
        Restarts.NONE);
  }

  /** What a feature adds to report its events. It derives them from the replicated state alone. */
  public interface Source {
    /**
     * Shows the candidates from a revision up to that of the view, in any order.
     *
     * @param audience the application that they must reach; empty for all, each with its own layers
     */
    void scan(
        PinnedView view,
        long fromRevision,
        Optional<ApplicationKeys> audience,
        Consumer<Candidate> found);
  }

  /**
   * A write that may deserve a notice, which is built only when it is due.
   *
   * @param subject tells it from the others of its revision
   */
  public record Candidate(long revision, String subject, Supplier<Optional<Notice>> notice) {}

  /**
   * Names the properties that differ between two values of a key, or else the key's own property.
   */
  public static Set<String> propertiesOf(
      String path, Optional<Octets> before, Optional<Octets> after) {
    Set<String> names = new TreeSet<>();
    if (Stream.concat(before.stream(), after.stream())
        .allMatch(value -> value.length() <= DOCUMENT_BYTES_MAX)) {
      Sets.symmetricDifference(entries(path, before), entries(path, after))
          .forEach(entry -> names.add(entry.getKey()));
    }
    if (names.isEmpty()) {
      PropertyName.of(path).ifPresent(names::add);
    }
    return names;
  }

  /**
   * Leaves out entries without a value, because a stray line of a secret is parsed as such a name.
   */
  private static Set<Map.Entry<String, Octets>> entries(String path, Optional<Octets> value) {
    return value.stream()
        .flatMap(
            bytes ->
                new StoredKey(Octets.utf8(path), 0, StoredValue.of(bytes, Optional.empty()), true)
                    .entries())
        .filter(entry -> !entry.value().toString().matches("=?"))
        .map(entry -> Map.entry(entry.name(), entry.value()))
        .collect(Collectors.toSet());
  }
}
