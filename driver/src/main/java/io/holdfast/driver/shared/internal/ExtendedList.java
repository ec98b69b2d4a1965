package io.holdfast.driver.shared.internal;

import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * An immutable list that also holds one further object. A released record keeps its later fields in
 * one of its lists, because a new component would break the record patterns of applications. That
 * object is not part of {@code equals}.
 */
public final class ExtendedList<E> extends AbstractList<E> implements RandomAccess {
  private final List<E> elements;
  private final Object extension;

  private ExtendedList(List<E> elements, Object extension) {
    this.elements = List.copyOf(elements);
    this.extension = extension;
  }

  /** Returns a copy of the elements that holds the extension. */
  public static <E> List<E> of(List<E> elements, Object extension) {
    return new ExtendedList<>(elements, extension);
  }

  /** Works like {@link List#copyOf}, but keeps an extension. */
  public static <E> List<E> copyOf(List<E> list) {
    return list instanceof ExtendedList<?> ? list : List.copyOf(list);
  }

  /** Returns the extension of a list, if it has one of this type. */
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
