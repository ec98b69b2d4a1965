package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.member.replica.AssumedWrites;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The caller of one schema check. It decides which values the check may read, and collects the
 * layers that had to be left out. Not thread-safe.
 */
public final class Viewer {
  private static final int NAMED_MAX = 4;

  private final AuthState auth;
  private final Caller caller;
  private final UnaryOperator<StoreView> assumed;
  private final Set<String> unreadable = new LinkedHashSet<>();
  private final Set<String> tooLarge = new LinkedHashSet<>();
  private Optional<String> rollbackWarning = Optional.empty();
  private BiPredicate<String, List<String>> checkedProfiles = (target, profiles) -> true;

  public Viewer(AuthState auth, Caller caller) {
    this(auth, caller, UnaryOperator.identity());
  }

  /**
   * Creates a viewer. In a preview of several writes, {@code assumed} returns the store as if the
   * earlier writes had been applied.
   */
  public Viewer(AuthState auth, Caller caller, UnaryOperator<StoreView> assumed) {
    this.assumed = assumed;
    this.auth = auth;
    this.caller = caller;
  }

  /** Returns the viewer with which to check a requester's write. */
  public static Viewer of(AuthState auth, Requester who) {
    Viewer viewer = new Viewer(auth, who.viewer());
    viewer.checkedProfiles = who.checkedProfiles();
    return viewer;
  }

  /**
   * Returns whether the write must be checked against an application's schemas for these profiles.
   * A request can limit the check to some profiles.
   */
  boolean checks(ApplicationKeys place, List<String> profiles) {
    return checkedProfiles.test(place.target(), profiles);
  }

  /** Returns a viewer for the same caller without the collected notes, for another check. */
  public Viewer withoutNotes() {
    return new Viewer(auth, caller, assumed);
  }

  /** Returns a viewer that may read everything, for a verdict that quotes no stored value. */
  Viewer unrestricted() {
    return new Viewer(auth, Caller.CLUSTER, assumed);
  }

  /** Returns the store as this viewer assumes it to be, with the keys that it may not read. */
  StoreView assume(StoreView stored) {
    return assumed.apply(stored);
  }

  /** Returns a viewer for the same caller that reads the store as if these writes were applied. */
  Viewer after(List<Operation> writes) {
    AssumedWrites more = new AssumedWrites();
    more.add(writes);
    return new Viewer(auth, caller, store -> more.over(assumed.apply(store)));
  }

  Caller caller() {
    return caller;
  }

  ApplicationDirectory directory(StoreView store, ApplicationDirectory.Contents contents) {
    return new ApplicationDirectory(store, auth, caller, contents);
  }

  public boolean mayRead(KeyRange keys) {
    return auth.isUnrestricted(caller) || auth.allows(caller, keys, AccessKind.READ);
  }

  /** Whether the caller may read any key in the application's own layers. */
  public boolean readsAnyKey(ApplicationKeys place) {
    return place.ownPrefixes().stream()
        .anyMatch(layers -> !readableParts(KeyRange.prefix(layers)).isEmpty());
  }

  boolean mayWrite(KeyRange keys) {
    return auth.isUnrestricted(caller) || auth.allows(caller, keys, AccessKind.WRITE);
  }

  /** Returns the parts of a range that the caller may read. */
  public List<KeyRange> readableParts(KeyRange keys) {
    return mayRead(keys) ? List.of(keys) : auth.readableParts(caller, keys);
  }

  /**
   * Returns the store without the keys that the caller may not read. Checks get values only from
   * this.
   */
  StoreView restrict(StoreView stored) {
    StoreView store = assumed.apply(stored);
    return new StoreView() {
      @Override
      public long revision() {
        return store.revision();
      }

      @Override
      public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
        readableParts(range).forEach(part -> store.forEach(part, withValues, visitor));
      }
    };
  }

  /**
   * Returns whether the caller may read a whole layer. If not, records it for a note in the
   * response.
   *
   * @param foreign true to keep the layer's name out of the note. That is for a write to a shared
   *     layer, whose check reads the layers of other applications
   */
  boolean admits(String layer, boolean foreign) {
    boolean readable = mayRead(KeyRange.prefix(layer));
    if (!readable && unreadable.size() <= NAMED_MAX) {
      unreadable.add(foreign ? "the layers of some applications" : layer);
    }
    return readable;
  }

  /**
   * Looks up each of the layers in {@code cache}, and returns the entries found. Returns empty if
   * there is no entry for a layer in which the caller may read any key.
   *
   * @param admitted tests whether a layer's entry may be used; if not, it is treated as missing
   */
  <T> Optional<List<T>> cached(
      List<String> layers, Predicate<String> admitted, Function<String, Optional<T>> cache) {
    List<T> all = new ArrayList<>();
    for (String layer : layers) {
      Optional<T> known = admitted.test(layer) ? cache.apply(layer) : Optional.empty();
      if (known.isEmpty() && !readableParts(KeyRange.prefix(layer)).isEmpty()) {
        return Optional.empty();
      }
      known.ifPresent(all::add);
    }
    return Optional.of(all);
  }

  /** Records a prefix that the schema check has skipped because it is too large. */
  void skip(String prefix) {
    if (tooLarge.size() <= NAMED_MAX) {
      tooLarge.add(prefix);
    }
  }

  /**
   * Records a warning that the application's previous version would not start after this write.
   * Only the first such warning is kept.
   */
  void warnOfRollback(Finding finding) {
    rollbackWarning =
        rollbackWarning.or(
            () ->
                Optional.of(
                    "accepted, but the previous version would no longer start: "
                        + finding.message()));
  }

  /**
   * Returns the warning that the application's previous version would not start after the checked
   * write, so that its deployment could not be rolled back. Returns empty if the check found no
   * such problem.
   */
  public Optional<String> rollbackWarning() {
    return rollbackWarning;
  }

  /**
   * Returns the messages to show with the result of a schema check: the {@link #rollbackWarning()},
   * if any, followed by the {@link #omissions()}.
   */
  public List<String> notes() {
    List<String> notes = omissions();
    rollbackWarning.ifPresent(warning -> notes.add(0, warning));
    return notes;
  }

  /**
   * Returns messages that name the layers that the schema check has skipped, either because the
   * caller may not read them or because they are too large.
   */
  public List<String> omissions() {
    List<String> notes = new ArrayList<>(0);
    if (!unreadable.isEmpty()) {
      notes.add(note(unreadable, "which you may not read"));
    }
    if (!tooLarge.isEmpty()) {
      notes.add(note(tooLarge, "because the layers are too large for one check"));
    }
    return notes;
  }

  private static String note(Set<String> layers, String reason) {
    return "not checked against the values in "
        + layers.stream().limit(NAMED_MAX).collect(Collectors.joining(" and "))
        + (layers.size() > NAMED_MAX ? " and others" : "")
        + ", "
        + reason;
  }
}
