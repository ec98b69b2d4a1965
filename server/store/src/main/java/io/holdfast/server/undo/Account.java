package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The space that one tenant or application uses in the undo log. Accessed only by the event loop
 * thread.
 *
 * <p>Accounts form a tree. The root is the whole log, with tenants below it and applications as
 * leaves. Deleted applications are grouped under an extra node. An application's account holds a
 * {@link Ledger} for each of its layers.
 */
final class Account {
  /**
   * What an account of the undo log's space stands for: the whole log, a tenant, a group of deleted
   * applications, or one application. A tenant and an application can have the same key prefix, so
   * the kind is needed to distinguish them.
   */
  enum Kind {
    LOG,
    TENANT,
    DELETED,
    APPLICATION
  }

  /** Identifies an account among the children of another. */
  record Name(Kind kind, Key prefix) {
    static final Name LOG = new Name(Kind.LOG, UndoTable.NO_NAME);
    static final Name DELETED = new Name(Kind.DELETED, UndoTable.NO_NAME);
  }

  private static final Comparator<Account> BY_NAME = Account::compareNames;
  private static final Comparator<Account> BY_BYTES =
      (one, other) ->
          one.bytes == other.bytes
              ? compareNames(one, other)
              : Long.compare(one.bytes, other.bytes);
  private static final Comparator<Account> BY_LAYERS =
      Comparator.comparingInt((Account one) -> one.layers).thenComparing(BY_NAME);
  private static final Comparator<Account> OLDEST_DELETION_LAST =
      Comparator.comparingLong((Account one) -> -one.deletedAt).thenComparing(BY_NAME);

  final Name name;
  final Map<Name, Account> children = new HashMap<>();

  /**
   * The child accounts in ascending order of their bytes in the undo log. When the log is too
   * large, history is evicted from the last, which is the largest.
   */
  final NavigableSet<Account> byBytes = new TreeSet<>(BY_BYTES);

  /**
   * The child accounts in ascending order of their number of layers. When the undo log has too many
   * layers, the last is the first candidate to lose one. A group of deleted applications is instead
   * sorted so that the earliest deletion comes last.
   */
  final NavigableSet<Account> byLayers;

  final NavigableSet<Ledger> bySize = new TreeSet<>(Ledger.BY_SIZE);
  final NavigableSet<Ledger> byCreation = new TreeSet<>(Ledger.BY_CREATION);
  final NavigableSet<Ledger> possiblyEmpty = new TreeSet<>(Ledger.BY_LAST_ENTRY);

  /** The parent account; null for the whole log, and while this account has no layers. */
  Account parent;

  long bytes;
  int layers;

  /**
   * The revision at which this account's application was deleted, or 0. It is a sort key in the
   * parent's sets, so it may change only while the account has no parent.
   */
  long deletedAt;

  Account(Name name) {
    this.name = name;
    this.byLayers = new TreeSet<>(name.kind() == Kind.DELETED ? OLDEST_DELETION_LAST : BY_LAYERS);
  }

  private static int compareNames(Account one, Account other) {
    return one.name.kind() == other.name.kind()
        ? one.name.prefix().compareTo(other.name.prefix())
        : one.name.kind().compareTo(other.name.kind());
  }

  /**
   * Finds or creates a child account. The caller must then add a layer to it with {@link #charge},
   * which enters it in the sorted sets.
   */
  Account child(Name childName) {
    Account child = children.computeIfAbsent(childName, Account::new);
    child.parent = this;
    return child;
  }

  /**
   * Adds to the bytes and layers that this account and its ancestors use in the undo log. Negative
   * numbers subtract. An account that is left without layers is removed from its parent.
   */
  void charge(long moreBytes, int moreLayers) {
    if (parent == null) {
      bytes += moreBytes;
      layers += moreLayers;
      return;
    }
    Account above = parent;
    above.byBytes.remove(this);
    bytes += moreBytes;
    if (moreLayers != 0) {
      above.byLayers.remove(this);
      layers += moreLayers;
    }
    if (layers == 0) {
      above.children.remove(name);
      parent = null;
    } else {
      above.byBytes.add(this);
      if (moreLayers != 0) {
        above.byLayers.add(this);
      }
    }
    above.charge(moreBytes, moreLayers);
  }

  /**
   * Returns the direct child of {@code ancestor} that is this account or contains it. Returns null
   * if this account is not below {@code ancestor}.
   */
  Account below(Account ancestor) {
    Account one = this;
    while (one != null && one.parent != ancestor) {
      one = one.parent;
    }
    return one;
  }
}
