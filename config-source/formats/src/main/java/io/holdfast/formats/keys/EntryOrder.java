package io.holdfast.formats.keys;

import java.util.Comparator;

/**
 * The sort key for an entry of a stored YAML, JSON or properties file, which gives the order in
 * which Spring Boot lists properties. The highest-priority file and YAML document come first, and
 * their entries follow from top to bottom.
 *
 * @param layer the rank of the layer that holds the file; a smaller number has higher priority
 * @param fileProfile the rank of the profile in the file's name, as in {@code
 *     application-prod.yaml}; a smaller number has higher priority
 * @param revision the revision at which the file was last changed
 * @param sectionsAfter how many YAML documents follow the entry's own in the file
 * @param index the index of the entry within the file
 */
public record EntryOrder(int layer, int fileProfile, long revision, int sectionsAfter, int index)
    implements Comparable<EntryOrder> {
  private static final Comparator<EntryOrder> AS_LISTED =
      Comparator.comparingInt(EntryOrder::layer)
          .thenComparingInt(EntryOrder::fileProfile)
          .thenComparingLong(order -> -order.revision)
          .thenComparingInt(EntryOrder::sectionsAfter)
          .thenComparingInt(EntryOrder::index);

  @Override
  public int compareTo(EntryOrder other) {
    return AS_LISTED.compare(this, other);
  }
}
