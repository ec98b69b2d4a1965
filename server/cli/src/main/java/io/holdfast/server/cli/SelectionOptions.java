package io.holdfast.server.cli;

import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeRequest.SortOrder;
import io.holdfast.driver.RangeRequest.SortTarget;
import java.util.stream.LongStream;
import picocli.CommandLine.Option;

/** Which keys of a range are shown, and in which order. */
final class SelectionOptions {
  /** The sort targets, with etcdctl's names. */
  enum Target {
    CREATE(SortTarget.CREATE_REVISION),
    KEY(SortTarget.KEY),
    MODIFY(SortTarget.MOD_REVISION),
    VALUE(SortTarget.VALUE),
    VERSION(SortTarget.VERSION);

    private final SortTarget field;

    Target(SortTarget field) {
      this.field = field;
    }
  }

  enum Order {
    ASCEND,
    DESCEND
  }

  @Option(
      names = "--sort-by",
      paramLabel = "field",
      description = "Field to sort by: ${COMPLETION-CANDIDATES} (default: KEY).")
  private Target target = Target.KEY;

  @Option(
      names = "--order",
      paramLabel = "order",
      description = "Sort order: ${COMPLETION-CANDIDATES} (default: ASCEND).")
  private Order order = Order.ASCEND;

  @Option(
      names = "--min-create-rev",
      paramLabel = "revision",
      description = "Only keys created at or after this revision.")
  private long createdMin;

  @Option(
      names = "--max-create-rev",
      paramLabel = "revision",
      description = "Only keys created at or before this revision.")
  private long createdMax;

  @Option(
      names = "--min-mod-rev",
      paramLabel = "revision",
      description = "Only keys last modified at or after this revision.")
  private long modifiedMin;

  @Option(
      names = "--max-mod-rev",
      paramLabel = "revision",
      description = "Only keys last modified at or before this revision.")
  private long modifiedMax;

  /**
   * Returns whether the options neither filter keys by revision nor change their order. Only such a
   * range is read page by page.
   */
  boolean isPlain() {
    return isKeyOrder() && bounds().allMatch(bound -> bound == 0);
  }

  boolean hasNegativeBound() {
    return bounds().anyMatch(bound -> bound < 0);
  }

  RangeRequest applyTo(RangeRequest request) {
    RangeRequest bounded =
        request
            .createRevisionBetween(createdMin, createdMax)
            .modRevisionBetween(modifiedMin, modifiedMax);
    return isKeyOrder()
        ? bounded
        : bounded.sortBy(
            target.field, order == Order.ASCEND ? SortOrder.ASCENDING : SortOrder.DESCENDING);
  }

  private boolean isKeyOrder() {
    return target == Target.KEY && order == Order.ASCEND;
  }

  private LongStream bounds() {
    return LongStream.of(createdMin, createdMax, modifiedMin, modifiedMax);
  }
}
