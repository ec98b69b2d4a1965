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
 * An event that webhooks report about an application. It contains no property value.
 *
 * @param event one of {@code Webhook.EVENTS}
 * @param layers the changed layers that the application reads, which may be shared
 * @param draft the draft's name; empty for a direct change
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

  /** Whether instances still need a restart to use the values of a completed rollout. */
  public enum Restarts {
    NONE,
    /** The leader is restarting the instances. */
    RUNNING,
    /** The instances must be restarted manually. */
    REQUIRED,
    /**
     * The rollout had no stages, so no instance has tried the values. Instances that read them only
     * at startup still need a restart.
     */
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

  /**
   * The extension with which a feature reports its events to webhooks. It must derive them from the
   * replicated state alone.
   */
  public interface Source {
    /**
     * Passes each write that may need a webhook notification to {@code found}, in any order. It
     * covers {@code fromRevision} up to the view's revision.
     *
     * @param audience the application that the writes must affect; if empty, each write is reported
     *     for the application whose layer it changed
     */
    void scan(
        PinnedView view,
        long fromRevision,
        Optional<ApplicationKeys> audience,
        Consumer<Candidate> found);
  }

  /**
   * A write that may need a webhook notification. The notification is built only when it is about
   * to be sent.
   *
   * @param subject distinguishes it from the other candidates of its revision
   */
  public record Candidate(long revision, String subject, Supplier<Optional<Notice>> notice) {}

  /**
   * Returns the names of the properties that differ between two values of a key, such as two
   * versions of a YAML document. If it finds none, returns the property name that the key's path
   * stands for.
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
   * Returns the names and values of the properties that one key sets. Properties with an empty
   * value are left out, because they may not be properties at all. A line of a multi-line secret
   * parses as a name without a value, and property names are sent to webhooks.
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
