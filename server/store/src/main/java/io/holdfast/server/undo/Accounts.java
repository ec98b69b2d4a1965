package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Assigns each layer's history to the {@link Account} of its application and tenant, and chooses
 * whose history is evicted (docs/adr/0073). Below feature level 7 there is only one account, for
 * the whole undo log. Accessed only by the event loop thread.
 */
final class Accounts {
  /**
   * The prefix of the store's own keys. Some embed an application's prefix, as in {@code
   * holdfast/schemas/config/shop/}, so the undo log records them too.
   */
  private static final Key RESERVED = Key.of("holdfast/");

  /**
   * The most layers that a typical application has. When the undo log has too many layers, it
   * evicts from the tenant or application with the most layers only if that has more than this
   * number.
   */
  private static final int FEW_LAYERS = 32;

  private final UndoTable table;
  private final Function<Key, Optional<Key>> tenantOf;
  private final boolean byOwner;
  private final Account log = new Account(Account.Name.LOG);
  private final NavigableSet<Ledger> byCreation = new TreeSet<>(Ledger.BY_CREATION);

  /**
   * The accounts of each application, by tenant. An application has several if a tenant owns only
   * some of its layers.
   */
  private final Map<Key, Map<Optional<Key>, Account>> applications = new HashMap<>();

  /** The applications without keys, with the revision of the last delete. */
  private final Map<Key, Long> deleted = new HashMap<>();

  /**
   * The applications from which keys were deleted, and which may have none left. Each prefix maps
   * to the revision of the last delete. Whether any keys remain is checked only when history has to
   * be evicted.
   */
  private final NavigableMap<Key, Long> unchecked = new TreeMap<>();

  Accounts(UndoTable table, Function<Key, Optional<Key>> tenantOf) {
    this.table = table;
    this.tenantOf = tenantOf;
    this.byOwner = table.evictsByOwner();
    table.forEach(
        UndoTable.DELETED,
        UndoTable.NO_NAME,
        (application, record) -> {
          long revision = ByteBuffer.wrap(record).getLong();
          (revision > 0 ? deleted : unchecked).put(application, Math.abs(revision));
        });
  }

  boolean evictsByOwner() {
    return byOwner;
  }

  /**
   * Adds a layer to the account of its application. This counts only the layer, not the size of its
   * history.
   */
  void add(Ledger ledger) {
    ledger.account = byOwner ? accountOf(ledger.layer) : log;
    ledger.account.byCreation.add(ledger);
    ledger.account.charge(0, 1);
    byCreation.add(ledger);
  }

  private Account accountOf(Key layer) {
    Key application = RecordedLayers.applicationOf(layer);
    return applications
        .computeIfAbsent(application, first -> new HashMap<>())
        .computeIfAbsent(
            ownerOf(layer),
            tenant -> {
              Account account =
                  new Account(new Account.Name(Account.Kind.APPLICATION, application));
              attach(account, tenant);
              return account;
            });
  }

  private Optional<Key> ownerOf(Key layer) {
    return tenantOf
        .apply(layer)
        .or(
            () ->
                Optional.of(RESERVED)
                    .filter(start -> RecordedLayers.startsWith(layer.bytes(), 0, start.bytes())));
  }

  private void attach(Account application, Optional<Key> tenant) {
    Account above =
        tenant.map(prefix -> log.child(new Account.Name(Account.Kind.TENANT, prefix))).orElse(log);
    application.deletedAt = deleted.getOrDefault(application.name.prefix(), 0L);
    application.parent = application.deletedAt == 0 ? above : above.child(Account.Name.DELETED);
    application.parent.children.put(application.name, application);
  }

  /** Removes a ledger that has no entries. */
  void remove(Ledger ledger) {
    byCreation.remove(ledger);
    ledger.account.byCreation.remove(ledger);
    ledger.account.charge(0, -1);
    if (byOwner && ledger.account.layers == 0) {
      Key application = ledger.account.name.prefix();
      applications.get(application).remove(ownerOf(ledger.layer));
      if (applications.remove(application, Map.of())) {
        markPresent(application);
      }
    }
  }

  /**
   * Notes that keys of an application were deleted at a revision, so that it may have none left.
   * {@link #findDeleted} checks that later.
   */
  void markUnchecked(Key application, long revision) {
    if (applications.containsKey(application) && !deleted.containsKey(application)) {
      unchecked.put(application, revision);
      table.putRevision(UndoTable.DELETED, application, -revision);
    }
  }

  /** Stops treating an application as deleted, or as possibly deleted. */
  void markPresent(Key application) {
    boolean wasDeleted = deleted.remove(application) != null;
    if (unchecked.remove(application) != null || wasDeleted) {
      table.remove(UndoTable.DELETED, application);
    }
    if (wasDeleted) {
      move(application);
    }
  }

  /**
   * Checks which applications have lost all their keys. Call it before choosing whose history to
   * evict.
   */
  void findDeleted(Predicate<Key> hasKeys) {
    while (!unchecked.isEmpty()) {
      Key application = unchecked.firstKey();
      if (hasKeys.test(application)) {
        markPresent(application);
      } else {
        long revision = unchecked.remove(application);
        deleted.put(application, revision);
        table.putRevision(UndoTable.DELETED, application, revision);
        move(application);
      }
    }
  }

  private void move(Key application) {
    applications
        .getOrDefault(application, Map.of())
        .forEach(
            (tenant, account) -> {
              long bytes = account.bytes;
              int layers = account.layers;
              account.charge(-bytes, -layers);
              attach(account, tenant);
              account.charge(bytes, layers);
            });
  }

  /**
   * Returns the layer whose history is evicted when the undo log is too large. It is the largest
   * layer of the account that is found by taking the largest tenant or application at each level.
   */
  Ledger largest() {
    Account account = log;
    while (!account.children.isEmpty()) {
      account = account.byBytes.last();
    }
    return account.bySize.last();
  }

  /**
   * Chooses the application that must give up the history of one of its layers, to make room for
   * this new layer. Returns that application's account.
   */
  Account yieldingTo(Key layer) {
    List<Account.Name> path = new ArrayList<>();
    ownerOf(layer).ifPresent(prefix -> path.add(new Account.Name(Account.Kind.TENANT, prefix)));
    Key application = RecordedLayers.applicationOf(layer);
    path.add(new Account.Name(Account.Kind.APPLICATION, application));
    Account account = log;
    boolean onPath = true;
    for (int depth = 0; !account.children.isEmpty(); depth++) {
      Account own = onPath ? account.children.get(path.get(depth)) : null;
      account = yielding(account, own);
      onPath = account.equals(own);
    }
    return account;
  }

  /**
   * Chooses which child of an account must give up the history of a layer, to make room for a new
   * layer. It never chooses a child with fewer layers than the average.
   *
   * @param above the parent account, such as the whole undo log or a tenant
   * @param own the child that the new layer belongs to, or null
   */
  private Account yielding(Account above, Account own) {
    Account largest = above.byLayers.last();
    if (own != null && own.layers + 1 >= largest.layers && own.layers >= share(above)) {
      return own;
    } else if (above.name.kind() == Account.Kind.DELETED
        || largest.layers > Math.max(share(above), FEW_LAYERS)) {
      return largest;
    }
    // No tenant or application here has especially many layers, as when a client creates many small
    // applications. So evict the history of deleted applications first, and then that of the newest
    // layers. Established applications keep theirs.
    Account unused = above.children.get(Account.Name.DELETED);
    if (unused != null && unused.layers >= share(above)) {
      return unused;
    }
    for (Ledger ledger : byCreation.descendingSet()) {
      Account child = ledger.account.below(above);
      if (child != null && child.layers >= share(above)) {
        return child;
      }
    }
    return largest;
  }

  private static int share(Account above) {
    return above.layers / above.children.size();
  }
}
