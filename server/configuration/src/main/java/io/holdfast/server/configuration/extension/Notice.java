package io.holdfast.server.configuration.extension;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.model.SkippedApproval;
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
 * @param event the kind of event, one of {@code Webhook.EVENTS}
 * @param layers the changed layers that the application reads, which may be shared layers
 * @param draft the draft's name; empty for a change that was written without a draft
 * @param reason the message with which the author described the change
 * @param detail an explanation from the server, such as why it rolled back
 * @param timeMillis when the event happened; if 0 (unknown), the notification has the time at which
 *     it is sent
 * @param page the path of the web console's page about the event, not URL-encoded
 * @param approver who approved; set only if the event is an approval
 * @param restarts whether instances still need a restart; set only for a completed rollout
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

    /**
     * Returns the owners of the layers that the writes since {@code fromRevision} concern. {@link
     * #scan} must find nothing for an application that has read none of their layers.
     */
    Set<ApplicationKeys> ownersSince(PinnedView view, long fromRevision);
  }

  /**
   * A write that may need a webhook notification.
   *
   * @param subject a text that distinguishes this candidate from the others of the same revision
   * @param notice builds the notification, or returns empty if none is needed; it is called only
   *     when the notification is about to be sent
   */
  public record Candidate(long revision, String subject, Supplier<Optional<Notice>> notice) {}

  /**
   * Returns the names of the properties that differ between the old and the new value of a key,
   * such as two versions of a YAML document. If it finds none, it returns the property that the key
   * itself names, such as {@code db.host} for {@code db/host}.
   *
   * @param path the key without its layer's prefix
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
   * Returns the names and values of the properties that one key sets. Those with an empty value are
   * left out, so that no secret leaks. A line of a multi-line secret parses as a property name
   * without a value, and property names are sent to webhooks.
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
