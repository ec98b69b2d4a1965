package io.holdfast.server.configuration.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored list of the named shared layers that one application uses. It is stored as JSON, so
 * renaming a record component changes the stored format.
 *
 * @param format the version number of the stored format
 * @param uses the names of the shared layers that the application uses; later ones take precedence
 * @param granted the shared layers that the application's roles were given permission to read,
 *     including any that it does not use
 * @param proposals a list that feature level 11 has stored for approval, until it becomes a draft
 */
public record LayerRecord(
    int format, List<String> uses, List<String> granted, List<Proposal> proposals) {
  private static final int FORMAT = 1;
  private static final int BYTES_MAX = 64 << 10;

  /** The value for an application that has no stored list of shared layers. */
  public static final LayerRecord NONE = new LayerRecord(FORMAT, List.of(), List.of(), List.of());

  /**
   * A new list of shared layers that waits for approval.
   *
   * @param subject identifies the author at an OIDC issuer; see {@code Caller.SignedIn#subject}
   */
  public record Proposal(
      List<String> uses, String author, String subject, String message, long millis) {
    public Proposal {
      uses = List.copyOf(uses);
    }
  }

  public LayerRecord {
    uses = List.copyOf(uses);
    granted = List.copyOf(granted);
    proposals = List.copyOf(proposals);
  }

  /**
   * Returns a copy in which the application uses the given shared layers, and no proposal is
   * pending.
   */
  public LayerRecord using(List<String> names) {
    return new LayerRecord(FORMAT, names, granted, List.of());
  }

  public LayerRecord granting(Collection<String> names) {
    return new LayerRecord(
        FORMAT,
        uses,
        Stream.concat(granted.stream(), names.stream()).distinct().toList(),
        proposals);
  }

  public LayerRecord revoking(String name) {
    return new LayerRecord(
        FORMAT, uses, granted.stream().filter(one -> !one.equals(name)).toList(), proposals);
  }

  /** Parses a record. Returns empty for a value that is not in this format. */
  public static Optional<LayerRecord> decode(byte[] value) {
    return decode(value, LayerRecord.class).filter(one -> one.format == FORMAT);
  }

  static <T> Optional<T> decode(byte[] value, Class<T> type) {
    return value.length > BYTES_MAX ? Optional.empty() : StoredJson.read(value, type);
  }
}
