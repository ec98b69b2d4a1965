package io.holdfast.server.configuration.model;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.holdfast.api.internal.Spelling;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.RecordKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lists the applications and their profiles at one revision, as far as one caller may see them.
 * Applications need not be registered, so they are also discovered from their keys, schemas and
 * running instances. Use it inside {@code ClientWork}, for one request. Not thread-safe.
 */
public final class ApplicationDirectory {
  /** The start of the keys of approval rules. The protected prefix follows it. */
  public static final String APPROVAL_RULES = Assignment.ROLLOUTS + "approval/";

  private static final int LONG_NAME_CHARS = 8;
  private static final long NAME_BYTES = 100;
  private static final long PERMISSION_STEPS = 50;

  /** Creates an {@link ApplicationDirectory} that shows what one caller may see. */
  public interface Source {
    ApplicationDirectory open(StoreView store, Caller caller);
  }

  /** Finds the profiles that appear only in an application's schemas and documents. */
  public interface Contents {
    /** Returns the profiles with which the application's current schemas were published. */
    Set<String> publishedProfiles(ApplicationKeys place);

    /** Returns the profiles named in the application's readable keys and documents. */
    Set<String> namedProfiles(ApplicationKeys place);
  }

  /** A source that shows that a profile exists. */
  public enum Origin {
    /** The profile is in the application's {@link CreationRecord}. */
    CREATION,
    /**
     * A role's permission or an approval rule names the profile's layer. Earlier releases stored no
     * creation record, so this is the only trace of the profiles that they created.
     */
    PERMISSIONS,
    KEYS,
    SCHEMAS,
    INSTANCES
  }

  private final StoreView store;
  private final StoreView readable;
  private final AuthState auth;
  private final Caller caller;
  private final Contents contents;
  private final Map<String, SortedSet<String>> byRoot = new HashMap<>();
  private final Map<String, NavigableSet<String>> grantedByRoot = new HashMap<>();

  public ApplicationDirectory(StoreView store, AuthState auth, Caller caller, Contents contents) {
    this.store = store;
    this.auth = auth;
    this.caller = caller;
    this.contents = contents;
    this.readable =
        new StoreView() {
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

  private boolean mayRead(KeyRange keys) {
    return auth.isUnrestricted(caller) || auth.allows(caller, keys, AccessKind.READ);
  }

  private boolean mayRead(String prefix) {
    return mayRead(KeyRange.prefix(prefix));
  }

  private List<KeyRange> readableParts(KeyRange keys) {
    return mayRead(keys) ? List.of(keys) : auth.readableParts(caller, keys);
  }

  private boolean mayReadSome(String prefix) {
    return !readableParts(KeyRange.prefix(prefix)).isEmpty();
  }

  boolean hasKey(String prefix) {
    return KeySearch.hasKey(readable, prefix);
  }

  /** Returns the instance reports that the caller may read. */
  public InstanceReports reports() {
    return new InstanceReports(readable);
  }

  /**
   * Returns the key prefixes under which applications are usually stored. These are {@code
   * config/}, and its equivalent for each tenant (such as {@code team-a/config/}) and for each key
   * range that the caller may read.
   *
   * @param recorded further prefixes to include: those configured for recording history
   */
  public List<String> usualRoots(Collection<Key> recorded) {
    Set<String> roots = new TreeSet<>(Set.of(Layer.DEFAULT_ROOT));
    recorded.forEach(root -> roots.add(root.toString()));
    for (Tenant tenant : auth.tenants().byName().values()) {
      String folder = ProfileLayers.asFolder(tenant.prefix().toString());
      roots.add(rootIn(folder).orElse(folder + Layer.DEFAULT_ROOT));
    }
    for (KeyRange range : readableParts(KeyRange.all())) {
      rootIn(new String(range.start(), StandardCharsets.UTF_8)).ifPresent(roots::add);
    }
    return List.copyOf(roots);
  }

  private static Optional<String> rootIn(String prefix) {
    return Layer.of(prefix + "any/").map(Layer::root);
  }

  /**
   * Returns all known key prefixes under which applications are stored, such as {@code config/}.
   * These are the {@link #usualRoots}, and every other prefix under which an application was
   * created, has a schema or has a running instance.
   *
   * @param recorded further prefixes to include: those configured for recording history
   */
  public SortedSet<String> roots(Collection<Key> recorded) {
    SortedSet<String> roots = new TreeSet<>(usualRoots(recorded));
    store.forEach(
        KeyRange.prefix(CreationRecord.PREFIX),
        false,
        pair ->
            CreationRecord.applicationOf(Key.of(pair.key()))
                .ifPresent(one -> roots.add(one.root())));
    store.forEach(
        KeyRange.prefix(SchemaKey.PREFIX),
        false,
        pair ->
            SchemaKey.parse(Key.of(pair.key()).toString())
                .filter(name -> name.kind() == SchemaKey.Kind.APPLICATION)
                .flatMap(name -> ApplicationKeys.ofTarget(name.target()))
                .ifPresent(one -> roots.add(one.root())));
    roots.addAll(reports().roots());
    return roots;
  }

  /**
   * Returns the layers directly under a prefix such as {@code config/} in which the caller may read
   * a key.
   */
  public List<String> layers(String root) {
    return KeySearch.folders(readable, root).stream()
        .filter(folder -> layerOf(folder, root).isPresent())
        .toList();
  }

  private static Optional<Layer> layerOf(String folder, String root) {
    return Layer.of(folder, root).filter(any -> !folder.startsWith(RecordKeys.FOLDER));
  }

  /**
   * Returns the names of the applications that have keys, a schema, an instance or a {@link
   * CreationRecord}, except the shared layer {@code application}.
   *
   * @param root a prefix that ends with a slash, such as {@code config/}
   */
  public SortedSet<String> applications(String root) {
    return byRoot.computeIfAbsent(root, first -> find(root, ""));
  }

  /** Whether {@link #applications} has an application, without listing all others. */
  public boolean has(ApplicationKeys place) {
    return find(place.root(), place.application()).contains(place.application());
  }

  /** Returns the applications whose names begin with {@code start}. */
  private SortedSet<String> find(String root, String start) {
    SortedSet<String> names = new TreeSet<>();
    Consumer<String> add =
        folder ->
            layerOf(folder, root)
                .filter(layer -> !layer.isShared())
                .ifPresent(layer -> names.add(layer.application()));
    KeySearch.folders(readable, root + start).forEach(add);
    foldersAfter(SchemaKey.PREFIX, root + start)
        .filter(target -> !names.contains(ApplicationKeys.of(target).application()))
        .filter(this::mayRead)
        .filter(target -> KeySearch.hasKey(store, SchemaKey.prefixOf(target) + "application/"))
        .forEach(add);
    store.forEach(
        KeyRange.prefix(CreationRecord.startOf(root + start)),
        false,
        pair ->
            CreationRecord.applicationOf(Key.of(pair.key()))
                .filter(place -> place.root().equals(root) && !names.contains(place.application()))
                .filter(place -> creation(place).isPresent())
                .ifPresent(place -> add.accept(place.target())));
    for (String reports : KeySearch.folders(readable, ReportKey.PREFIX + start)) {
      String target = root + reports.substring(ReportKey.PREFIX.length());
      if (!names.contains(ApplicationKeys.of(target).application())
          && reports().dialect(ApplicationKeys.of(target)).isPresent()) {
        add.accept(target);
      }
    }
    return names;
  }

  /**
   * Returns the layers, such as {@code config/shop/}, for which the store has internal keys of one
   * kind, such as schemas. It does not check the caller's permissions.
   *
   * @param records the common prefix of those internal keys; in each key, a layer's prefix follows
   *     it
   * @param start only the layers whose prefix begins with this text are returned
   */
  private Stream<String> foldersAfter(String records, String start) {
    return KeySearch.folders(store, records + start).stream()
        .map(folder -> folder.substring(records.length()));
  }

  /** Returns an application's creation record, if the caller may read any of its keys. */
  private Optional<CreationRecord> creation(ApplicationKeys place) {
    return mayKnow(place) ? CreationRecord.read(store, place) : Optional.empty();
  }

  /**
   * Returns the profiles of an application, without those in whose layer the caller may read
   * nothing.
   */
  public SortedMap<String, Set<Origin>> profiles(ApplicationKeys place) {
    SortedMap<String, Set<Origin>> found = new TreeMap<>();
    for (Origin origin : Origin.values()) {
      for (String profile : profiles(place, origin)) {
        found.computeIfAbsent(profile, first -> EnumSet.noneOf(Origin.class)).add(origin);
      }
    }
    return found;
  }

  /**
   * Returns an application's profiles according to one source, such as its keys or its instances.
   * {@code CREATION} and {@code PERMISSIONS} read neither configuration keys nor instance reports.
   */
  public List<String> profiles(ApplicationKeys place, Origin origin) {
    Stream<String> names =
        switch (origin) {
          case CREATION ->
              creation(place).stream()
                  .flatMap(record -> record.profiles().stream())
                  .flatMap(Splitter.on('+')::splitToStream);
          case PERMISSIONS ->
              profilesOf(
                  Stream.concat(
                      granted(place), foldersAfter(APPROVAL_RULES, place.profilesPrefix())));
          case KEYS ->
              Stream.concat(layerProfiles(place).stream(), contents.namedProfiles(place).stream());
          case SCHEMAS ->
              mayRead(place.target()) ? contents.publishedProfiles(place).stream() : Stream.empty();
          case INSTANCES -> reports().running(place).lists().stream().flatMap(List::stream);
        };
    return names
        .distinct()
        .filter(name -> !name.isEmpty() && mayReadSome(place.layer(name)))
        .toList();
  }

  /** Returns the profiles whose layer has a readable key. */
  public List<String> layerProfiles(ApplicationKeys place) {
    return profilesOf(KeySearch.folders(readable, place.profilesPrefix()).stream()).toList();
  }

  private static Stream<String> profilesOf(Stream<String> layers) {
    return layers.flatMap(layer -> Reach.profileOf(layer).stream());
  }

  /**
   * Returns the application's profile layers, such as {@code config/shop,prod/}, that are named in
   * a permission of some role.
   */
  private Stream<String> granted(ApplicationKeys place) {
    String start = place.profilesPrefix();
    return grantedByRoot.computeIfAbsent(place.root(), this::grantedUnder).tailSet(start).stream()
        .takeWhile(layer -> layer.startsWith(start));
  }

  private NavigableSet<String> grantedUnder(String root) {
    NavigableSet<String> layers = new TreeSet<>();
    for (Role role : auth.roles().values()) {
      for (Permission permission : role.permissions()) {
        WorkMeter.spend(PERMISSION_STEPS);
        String start = new String(permission.range().start(), StandardCharsets.UTF_8);
        if (Layer.hasProfile(start)) {
          Layer.of(start, root)
              .map(Layer::prefix)
              .filter(layers::add)
              .ifPresent(layer -> WorkMeter.hold(NAME_BYTES + layer.length()));
        }
      }
    }
    return layers;
  }

  /**
   * Returns {@code place} with its list of shared layers filled in from the store. The list is
   * empty if the caller may read none of the application's keys.
   */
  public ApplicationKeys resolve(ApplicationKeys place) {
    return mayKnow(place)
        ? new NamedLayers(store).resolve(place)
        : new ApplicationKeys(place.root(), place.application());
  }

  /** Like {@link #resolve}, but also returns the application's former lists of shared layers. */
  public ListHistory listsOf(ApplicationKeys place) {
    return mayKnow(place)
        ? new NamedLayers(store).historyOf(place, 0)
        : new ListHistory(resolve(place), new TreeMap<>());
  }

  private boolean mayKnow(ApplicationKeys place) {
    return place.ownPrefixes().stream().anyMatch(this::mayReadSome);
  }

  /**
   * The applications that use a named shared layer.
   *
   * @param others how many further applications use it, whose keys the caller may not read
   */
  public record Users(List<ApplicationKeys> known, int others) {}

  /**
   * Returns the applications that use a layer, or none unless the caller may read some key of it.
   */
  public Users users(ApplicationKeys layer) {
    List<ApplicationKeys> all = mayKnow(layer) ? new NamedLayers(store).users(layer) : List.of();
    List<ApplicationKeys> known = all.stream().filter(this::mayKnow).toList();
    return new Users(known, all.size() - known.size());
  }

  /**
   * Returns the applications that a change of some layers can affect: those that the layers belong
   * to, and those that read one of them as a shared layer.
   */
  public Set<ApplicationKeys> reachedBy(Reach reach) {
    Set<ApplicationKeys> reached = new LinkedHashSet<>(reach.owners());
    for (ApplicationKeys owner : reach.owners()) {
      if (owner.isShared()) {
        applications(owner.root())
            .forEach(name -> reached.add(new ApplicationKeys(owner.root(), name)));
      } else {
        reached.addAll(users(owner).known());
      }
    }
    return reached;
  }

  /**
   * Returns the layers in {@code reach} whose change affects an application. A shared layer of a
   * profile that the application does not have is left out, such as {@code config/kafka,dev/} if it
   * has only {@code prod}. If neither its creation record nor any role names a profile, the
   * application may run with any profile, and no such layer is left out.
   *
   * @param place the application with its named shared layers, as {@link #resolve} returns it
   */
  public List<String> layersReaching(ApplicationKeys place, Reach reach) {
    return reach.readBy(place).stream()
        .filter(
            layer ->
                place.isOwn(layer)
                    || Reach.profileOf(layer).map(name -> mayRunWith(place, name)).orElse(true))
        .toList();
  }

  private boolean mayRunWith(ApplicationKeys place, String profile) {
    List<String> declared = new ArrayList<>(profiles(place, Origin.CREATION));
    if (!declared.contains(profile)) {
      profilesOf(granted(place)).forEach(declared::add);
    }
    return declared.isEmpty() || declared.contains(profile) || profiles(place).containsKey(profile);
  }

  /**
   * Suggests a correction for a misspelled application name: the name of a similar application
   * under the same prefix. Returns empty if the given application exists, or if no name is similar.
   */
  public Optional<String> nearest(ApplicationKeys place) {
    List<String> names = new ArrayList<>(applications(place.root()));
    names.add(Layer.SHARED);
    return names.contains(place.application())
        ? Optional.empty()
        : nearest(place.application(), names);
  }

  private static Optional<String> nearest(String name, Collection<String> known) {
    // Names that differ only in digits, such as worker-1 and worker-2, are not misspellings.
    String letters = withoutDigits(name);
    List<String> names = known.stream().filter(one -> !withoutDigits(one).equals(letters)).toList();
    return names.stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .or(() -> Spelling.nearest(name, names, name.length() < LONG_NAME_CHARS ? 1 : 2));
  }

  private static String withoutDigits(String name) {
    WorkMeter.spend(name.length());
    return CharMatcher.inRange('0', '9').removeFrom(name);
  }
}
