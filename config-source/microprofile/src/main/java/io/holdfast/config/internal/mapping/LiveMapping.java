package io.holdfast.config.internal.mapping;

import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One config mapping with one prefix. Its <em>plain</em> objects are the immutable ones that
 * SmallRye Config builds; its facade returns the values of the one in effect. Thread-safe.
 */
public final class LiveMapping {
  /** How many revisions a pinned thread can be behind before it has to build its own object. */
  private static final int KEPT_MAX = 4;

  private record Revision(StoreView view, Object plain) {}

  final MappingStores stores;
  private final Supplier<Object> builder;
  private final LiveGroup root;
  private volatile Object current;

  /** The latest revisions, newest first; empty until live updates have begun. */
  private volatile List<Revision> revisions = List.of();

  /**
   * Wraps the object that the runtime has built at startup.
   *
   * @param builder builds a plain object from the values that the calling thread sees
   */
  LiveMapping(
      FacadeClass type,
      String prefix,
      Object plain,
      Supplier<Object> builder,
      MappingStores stores) {
    this.stores = stores;
    this.builder = builder;
    current = plain;
    root = new LiveGroup(this, type, MemberNames.ofPrefix(prefix), same -> same, plain);
  }

  /** Returns the object to inject. */
  public Object facade() {
    return root.facade;
  }

  /** Puts a validated plain object into effect. */
  public void publish(Object plain) {
    current = plain;
  }

  /** Records that the object in effect belongs to these values. Called for every publication. */
  public void confirm(StoreView view) {
    revisions =
        Stream.concat(Stream.of(new Revision(view, current)), revisions.stream())
            .limit(KEPT_MAX)
            .toList();
  }

  /** Returns the startup code that has read the member to which a property belongs. */
  public Set<String> readersOf(String name) {
    Set<String> readers = new TreeSet<>();
    root.addReaders(MemberNames.normalized(name), readers);
    return readers;
  }

  /**
   * Returns the startup code that has seen which groups a map, list or optional has, if a property
   * belongs to a group that the plain object {@code next} adds or removes.
   */
  public Set<String> readersOfEntry(String name, Object next) {
    Set<String> readers = new TreeSet<>();
    root.addReadersOfEntry(MemberNames.normalized(name), current, next, readers);
    return readers;
  }

  /** Returns whether a property belongs to a member that no code has called on the facade. */
  public boolean isUncalled(String name) {
    List<Boolean> calls = root.callsOf(MemberNames.normalized(name)).toList();
    return !calls.isEmpty() && !calls.contains(true);
  }

  Object current() {
    return current;
  }

  /** Returns the plain object whose values this thread must see. */
  public Object visible() {
    Map<Object, Object> pinned = stores.keptByPin();
    if (pinned == null) {
      return current;
    }
    Object plain = pinned.get(this);
    return plain != null ? plain : pin(pinned);
  }

  private Object pin(Map<Object, Object> pinned) {
    StoreView view = stores.view();
    // A converter may call the facade while the object is being built.
    pinned.put(this, current);
    List<Revision> known = revisions;
    if (!known.isEmpty()) {
      pinned.put(
          this,
          known.stream()
              .filter(one -> one.view.changedIn(view).isEmpty())
              .map(Revision::plain)
              .findFirst()
              .orElseGet(() -> RawValues.unnoticed(builder)));
    }
    return pinned.get(this);
  }
}
