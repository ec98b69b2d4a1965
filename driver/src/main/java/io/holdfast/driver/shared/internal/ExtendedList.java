package io.holdfast.driver.shared.internal;

import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * An immutable list that also carries one extra object, its extension. Public records use it to
 * gain fields after a release, because a new component would break applications' record patterns.
 * The extension is not part of {@code equals}.
 */
public final class ExtendedList<E> extends AbstractList<E> implements RandomAccess {
  private final List<E> elements;
  private final Object extension;

  private ExtendedList(List<E> elements, Object extension) {
    this.elements = List.copyOf(elements);
    this.extension = extension;
  }

  /**
   * Returns an immutable copy of the elements that also carries the extra object {@code extension}.
   */
  public static <E> List<E> of(List<E> elements, Object extension) {
    return new ExtendedList<>(elements, extension);
  }

  /**
   * Returns an immutable copy of a list, like {@link List#copyOf}. An {@code ExtendedList} is
   * returned as it is, because a copy would lose the extra object that it carries beside its
   * elements.
   */
  public static <E> List<E> copyOf(List<E> list) {
    return list instanceof ExtendedList<?> ? list : List.copyOf(list);
  }

  /**
   * Returns the extra object that a list carries, if it is an {@code ExtendedList} and the object
   * has this type.
   */
  public static <X> Optional<X> extensionOf(List<?> list, Class<X> type) {
    return list instanceof ExtendedList<?> extended && type.isInstance(extended.extension)
        ? Optional.of(type.cast(extended.extension))
        : Optional.empty();
  }

  @Override
  public E get(int index) {
    return elements.get(index);
  }

  @Override
  public int size() {
    return elements.size();
  }
}
