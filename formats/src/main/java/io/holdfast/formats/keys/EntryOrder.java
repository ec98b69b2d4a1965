package io.holdfast.formats.keys;

import java.util.Comparator;

/**
 * The place of a document's entry in the order in which Spring Boot lists properties: the strongest
 * document and section first, and then from top to bottom.
 *
 * @param revision the revision of the document
 * @param index counts the entries of the document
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
