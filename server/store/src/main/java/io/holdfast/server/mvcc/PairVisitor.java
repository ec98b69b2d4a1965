package io.holdfast.server.mvcc;

import java.util.function.Consumer;

/**
 * Passes the key-value pairs of a range to a visitor one at a time, so at most one value is in
 * memory.
 */
public final class PairVisitor implements ResultMeter {
  private final ResultMeter work;
  private final ResultMeter size;
  private final Consumer<KeyValue> visitor;

  /**
   * Creates a visitor for one range read.
   *
   * @param work notified of the keys examined and the values loaded
   * @param size notified of the bytes that the result would hold
   */
  public PairVisitor(ResultMeter work, ResultMeter size, Consumer<KeyValue> visitor) {
    this.work = work;
    this.size = size;
    this.visitor = visitor;
  }

  /**
   * Creates a {@link PairVisitor} that passes each key-value pair to {@code visitor}, without
   * limits on work or memory. Use it for a range read that is sorted by key.
   */
  public static PairVisitor of(Consumer<KeyValue> visitor) {
    return new PairVisitor(bytes -> {}, bytes -> {}, visitor);
  }

  @Override
  public void add(long bytes) {
    size.add(bytes);
  }

  @Override
  public void examined(int keys) {
    work.examined(keys);
  }

  @Override
  public void loading() {
    work.loading();
  }

  @Override
  public void loaded(int bytes) {
    work.loaded(bytes);
  }

  @Override
  public boolean keeps(KeyValue pair) {
    visitor.accept(pair);
    return false;
  }
}
