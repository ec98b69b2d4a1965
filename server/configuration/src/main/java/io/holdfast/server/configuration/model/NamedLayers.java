package io.holdfast.server.configuration.model;

import com.google.common.collect.Maps;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Which applications use which named shared layers, at one revision (docs/adr/0106). It checks no
 * permission, so give it the whole store; {@link ApplicationDirectory} has what one caller may
 * know.
 *
 * <pre>
 * holdfast/rollouts/layers/lists/config%2Forders%2F          a {@link LayerRecord}
 * holdfast/rollouts/layers/changes/config%2Forders%2F/NUMBER a {@link ListChange}, created with it
 * holdfast/rollouts/layers/users/config%2Fkafka%2F/orders    empty; kafka is in the list
 * holdfast/rollouts/layers/readers/config%2Fkafka%2F/orders  empty; kafka is shared with orders
 * </pre>
 *
 * <p>The last three kinds of keys change in one transaction with the {@link LayerRecord}. All are
 * under {@code holdfast/rollouts/}, which clients cannot write.
 */
public record NamedLayers(StoreView store) {
  private static final SparseLog UNREADABLE =
      SparseLog.of(System.getLogger(NamedLayers.class.getName()));
  private static final String LISTS = Assignment.ROLLOUTS + "layers/lists/";
  private static final String USERS = Assignment.ROLLOUTS + "layers/users/";
  private static final String READERS = Assignment.ROLLOUTS + "layers/readers/";
  private static final String CHANGES = Assignment.ROLLOUTS + "layers/changes/";
  private static final long NAME_BYTES = 100;

  /**
   * The range of all {@link LayerRecord} keys. Every change of an application's shared layers
   * writes one of them.
   */
  public static final KeyRange RECORDS = KeyRange.prefix(LISTS);

  /**
   * Returns the key of an application's {@link LayerRecord}. The application's prefix is
   * URL-encoded so that the key is not mistaken for a configuration key.
   */
  public static Key keyOf(ApplicationKeys application) {
    return Key.of(LISTS + encoded(application.target()));
  }

  /** Returns the key from which an application's instances read its list. */
  public static Key listOf(ApplicationKeys application) {
    return Key.of(SharedLayerList.keyOf(application));
  }

  /**
   * Returns the application of a record's key, or empty if {@link #keyOf} cannot produce that key.
   */
  public static Optional<ApplicationKeys> applicationOf(byte[] key) {
    return RECORDS.contains(key)
        ? decoded(Key.of(key).toString().substring(LISTS.length()))
            .flatMap(ApplicationKeys::ofTarget)
        : Optional.empty();
  }

  /**
   * Returns the range of the index keys that list the users of a shared layer. There is one key for
   * each application that uses the layer.
   */
  public static KeyRange usersOf(ApplicationKeys layer) {
    return KeyRange.prefix(folder(USERS, layer));
  }

  /** Returns the range of the index keys that list whom a layer is shared with. */
  public static KeyRange readersOf(ApplicationKeys layer) {
    return KeyRange.prefix(folder(READERS, layer));
  }

  /** Returns the key range with the recorded changes to an application's list of shared layers. */
  public static KeyRange changesOf(ApplicationKeys application) {
    return KeyRange.prefix(folder(CHANGES, application));
  }

  private static String folder(String kind, ApplicationKeys owner) {
    return kind + encoded(owner.target()) + "/";
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static Optional<String> decoded(String text) {
    try {
      return Optional.of(URLDecoder.decode(text, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  public LayerRecord recordOf(ApplicationKeys application) {
    LayerRecord[] found = {LayerRecord.NONE};
    store.forEach(
        KeyRange.single(keyOf(application)), true, pair -> found[0] = recordOf(application, pair));
    return found[0];
  }

  /** Decodes an application's record. One that this release cannot read counts as absent. */
  public static LayerRecord recordOf(ApplicationKeys application, KeyValue pair) {
    Optional<LayerRecord> record =
        LayerRecord.decode(pair.value())
            .filter(one -> application.using(one.uses()).problemWithUses().isEmpty());
    if (record.isEmpty()) {
      ignore(pair);
    }
    return record.orElse(LayerRecord.NONE);
  }

  /**
   * Returns the application with the shared layers that it uses, and with a flag for whether other
   * applications use it as a shared layer.
   */
  public ApplicationKeys resolve(ApplicationKeys application) {
    return application.isShared()
        ? application
        : new ApplicationKeys(
            application.root(),
            application.application(),
            recordOf(application).uses(),
            KeySearch.hasKey(store, folder(USERS, application)));
  }

  private static void ignore(KeyValue pair) {
    UNREADABLE.say(
        () ->
            "ignoring the key "
                + Key.of(pair.key())
                + ": its value is not in a format that this release reads");
  }

  /**
   * Whether some shared layer under a key prefix, such as {@code config/kafka/} under {@code
   * config/}, is shared with an application. That means that the application's roles may read the
   * layer; see {@link #readers}.
   */
  public boolean isAnyShared(String prefix) {
    return KeySearch.hasKey(store, READERS + encoded(prefix));
  }

  /**
   * Returns the applications that use a shared layer. The returned objects do not include each
   * application's own list of shared layers.
   */
  public List<ApplicationKeys> users(ApplicationKeys layer) {
    return namedIn(USERS, layer);
  }

  /**
   * Returns the applications whose roles have permission to read a shared layer. These are the
   * applications that use the layer, used it before, or plan to use it. In the returned objects,
   * the application's own list of shared layers is not filled in.
   */
  public List<ApplicationKeys> readers(ApplicationKeys layer) {
    return namedIn(READERS, layer);
  }

  private List<ApplicationKeys> namedIn(String kind, ApplicationKeys layer) {
    List<ApplicationKeys> found = new ArrayList<>();
    String folder = folder(kind, layer);
    store.forEach(
        KeyRange.prefix(folder),
        false,
        pair -> {
          WorkMeter.hold(NAME_BYTES + pair.key().length);
          decoded(Key.of(pair.key()).toString().substring(folder.length()))
              .ifPresent(name -> found.add(new ApplicationKeys(layer.root(), name)));
        });
    return found;
  }

  /** Returns an application's list of shared layers, with the changes to it since a revision. */
  public ListHistory historyOf(ApplicationKeys application, long fromRevision) {
    NavigableMap<Long, ListChange> changes = new TreeMap<>();
    store.forEach(
        changesOf(application),
        true,
        pair -> {
          if (pair.createRevision() >= fromRevision) {
            LayerRecord.decode(pair.value(), ListChange.class)
                .ifPresentOrElse(
                    one -> changes.put(pair.createRevision(), one), () -> ignore(pair));
          }
        });
    return new ListHistory(resolve(application), changes);
  }

  /**
   * Returns the applications whose stored list of shared layers ({@link LayerRecord}) was last
   * written at certain revisions. In the returned objects, that list is not filled in.
   *
   * @param modRevision is given the revision of each list's last write, and returns true to include
   *     its application
   */
  public List<ApplicationKeys> recorded(LongPredicate modRevision) {
    List<ApplicationKeys> found = new ArrayList<>();
    store.forEach(
        RECORDS,
        false,
        pair -> {
          if (modRevision.test(pair.modRevision())) {
            applicationOf(pair.key()).ifPresent(found::add);
          }
        });
    return found;
  }

  /** Returns the record of each application that has one. */
  public Map<ApplicationKeys, LayerRecord> all() {
    return Maps.toMap(recorded(any -> true), this::recordOf);
  }

  /**
   * Returns the writes that replace an application's {@link LayerRecord}, and update the index keys
   * that list the users of each shared layer.
   */
  public List<Operation> replacing(ApplicationKeys application, LayerRecord next) {
    List<Operation> writes = indexWrites(application, next);
    writes.add(Command.Put.of(keyOf(application), StoredJson.write(next)));
    return writes;
  }

  /**
   * Returns the writes that delete all records of which shared layers an application uses. These
   * are its current list ({@link LayerRecord}), the recorded changes to that list, and the index
   * keys that name it as a user or reader of a shared layer.
   */
  public List<Operation> deleting(ApplicationKeys application) {
    List<Operation> writes = indexWrites(application, LayerRecord.NONE);
    writes.add(delete(keyOf(application)));
    writes.add(delete(listOf(application)));
    writes.add(new Command.DeleteRange(changesOf(application), false));
    return writes;
  }

  /**
   * Returns the writes that record a change to an application's list of shared layers, and delete
   * the oldest recorded changes beyond {@link ListHistory#KEPT_MAX}.
   */
  public List<Operation> logging(ApplicationKeys application, ListChange change) {
    List<Operation> deletes = new ArrayList<>();
    store.forEach(changesOf(application), false, pair -> deletes.add(delete(Key.of(pair.key()))));
    List<Operation> writes =
        new ArrayList<>(deletes.subList(0, Math.max(0, deletes.size() + 1 - ListHistory.KEPT_MAX)));
    Key key = Key.of(folder(CHANGES, application) + "%016x".formatted(store.revision()));
    writes.add(Command.Put.of(key, StoredJson.write(change)));
    return writes;
  }

  private List<Operation> indexWrites(ApplicationKeys application, LayerRecord next) {
    LayerRecord present = recordOf(application);
    List<Operation> writes = indexWrites(USERS, application, present.uses(), next.uses());
    writes.addAll(indexWrites(READERS, application, present.granted(), next.granted()));
    return writes;
  }

  private static List<Operation> indexWrites(
      String kind, ApplicationKeys application, List<String> before, List<String> after) {
    Function<String, Key> key =
        layer ->
            Key.of(
                folder(kind, new ApplicationKeys(application.root(), layer))
                    + encoded(application.application()));
    List<Operation> writes = new ArrayList<>();
    before.stream()
        .filter(one -> !after.contains(one))
        .forEach(one -> writes.add(delete(key.apply(one))));
    after.stream()
        .filter(one -> !before.contains(one))
        .forEach(one -> writes.add(Command.Put.of(key.apply(one), new byte[0])));
    return writes;
  }

  private static Operation delete(Key key) {
    return new Command.DeleteRange(KeyRange.single(key), false);
  }

  public boolean hasRecords() {
    return KeySearch.hasKey(store, LISTS);
  }
}
