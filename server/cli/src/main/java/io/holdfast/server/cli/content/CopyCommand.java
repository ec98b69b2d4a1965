package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.rpc.Promotion;
import io.holdfast.server.cli.text.Notes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast copy}: copies a folder to another folder. */
@Command(
    name = "copy",
    description = "Copy a folder to another folder, without its secrets, and show the changes.",
    footer = {
      "",
      "Examples:",
      "  holdfast copy staging/shop production/shop --dry-run     # preview the changes",
      "  holdfast copy staging/shop production/shop --replace     # also delete other keys",
      "  holdfast copy config/shop,staging config/shop,prod --draft release-42"
    })
public final class CopyCommand implements Comparison {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private ApplyOptions undertaking;
  @Mixin private StepsOption inSteps;

  @Parameters(index = "0", paramLabel = "FROM", description = "The source folder.")
  private String from;

  @Parameters(index = "1", paramLabel = "TO", description = "The destination folder.")
  private String to;

  @Option(names = "--replace", description = "Delete keys that exist only in the destination.")
  private boolean replace;

  @Option(
      names = "--draft",
      paramLabel = "name",
      description = "Promote a layer: create a draft instead of writing.")
  private String draft;

  @Option(names = "--with-secrets", description = "Also copy, overwrite and delete secrets.")
  private boolean withSecrets;

  @Override
  public ApplyOptions undertaking() {
    return undertaking;
  }

  @Override
  public Integer call() {
    Folder source = Folder.of(from);
    Folder target = Folder.of(to);
    undertaking.preview().copyFrom(source, target);
    if (draft != null) {
      if (undertaking.layers().prefixOf(target.path()).isEmpty()) {
        throw CommandFailure.usage(
            "--draft needs a destination in a layer, such as config/shop,prod",
            "Outside config/, add --prefix.");
      }
      if (inSteps.isGiven()) {
        throw CommandFailure.usage("a draft is one revision", "Omit --in-steps or --draft.");
      }
      if (withSecrets) {
        throw CommandFailure.usage(
            "a promotion never has secrets",
            "Omit --with-secrets, and propose them with holdfast draft create --set.");
      }
      return connection
          .access()
          .use(
              target.action("write", "readwrite"),
              undertaking
                  .override()
                  .withDefaultMessage("Promote " + source.path() + " to " + target.path()),
              store -> {
                promote(store, source, target);
                return 0;
              });
    }
    return undertaking.runInSteps(
        inSteps,
        connection.access(),
        target.action("write", "readwrite"),
        store -> changes(store, source, target));
  }

  /**
   * Creates a draft that copies the source layer's values to the target layer. The server
   * determines the changes; the values are read here only to show them.
   */
  private void promote(Connection store, Folder source, Folder target) {
    Promotion promotion =
        Promotion.of(store, source.path(), target.path(), undertaking.root(), replace);
    StoredFolders stored =
        new StoredFolders()
            .read(store, source, promotion.revision())
            .with(LastingValues.read(store, List.of(source.path())))
            .readWithLayer(store, target, undertaking.layers(), promotion.revision());
    List<Change> all = new ArrayList<>();
    promotion
        .changes()
        .forEach(
            (key, origin) ->
                all.add(new Change(key, stored.get(key), origin.flatMap(stored::get))));
    Map<Bytes, KeyContent> offered = stored.within(source, target);
    List<Change> spared =
        promotion.leasedKeys().stream()
            .map(key -> new Change(key, stored.get(key), Optional.ofNullable(offered.get(key))))
            .toList();
    noteProfileLayers(store, source, target);
    noteSecrets(promotion.secretKeys(), "set it separately if it is needed", all.isEmpty());
    promotion.warnings().forEach(text -> Notes.print(spec, "warning: " + text));
    WriteOrder order =
        new WriteOrder(Map.of(), List.of(), promotion.notes(), promotion.orderConflict());
    undertaking.propose(store, draft, promotion, new Changes(all, spared, order));
  }

  private void noteSecrets(Collection<String> keys, String remedy, boolean nothingElse) {
    keys.forEach(key -> Notes.print(spec, key + " holds a secret and is left out; " + remedy));
    if (nothingElse && !keys.isEmpty()) {
      Notes.print(spec, "if one is no secret, declare it with holdfast schema secrets --ordinary");
      Notes.print(spec, RevealHint.UNMASK);
    }
  }

  private Changes changes(Connection store, Folder source, Folder target) {
    if (undertaking.comparesOnly()) {
      return changes(store, source, target, new LastingValues(new TreeMap<>()));
    }
    return LastingValues.around(
        store, List.of(source.path()), lasting -> changes(store, source, target, lasting));
  }

  private Changes changes(Connection store, Folder source, Folder target, LastingValues lasting) {
    boolean omitsSecrets = !withSecrets && !undertaking.comparesOnly();
    Optional<Promotion> promotion =
        omitsSecrets
            ? Promotion.ifPossible(store, source.path(), target.path(), undertaking.root(), replace)
            : Optional.empty();
    long revision = promotion.map(Promotion::revision).orElse(0L);
    SortedMap<Bytes, KeyContent> wanted =
        new StoredFolders().read(store, source, revision).with(lasting).within(source, target);
    if (wanted.isEmpty()) {
      throw CommandFailure.failed("there are no keys under " + source.path(), "");
    }
    StoredFolders now =
        new StoredFolders().readWithLayer(store, target, undertaking.layers(), revision);
    List<Change> spared = now.spareLeased(wanted);
    Map<Octets, StoredValue> stored = now.values();
    Map<Octets, StoredValue> kept = new HashMap<>(stored);
    Set<String> secrets =
        omitsSecrets
            ? promotion
                .<Set<String>>map(one -> new TreeSet<>(one.secretKeys()))
                .orElseGet(() -> secrets(store, source, target, wanted, now.within(target, target)))
            : Set.of();
    wanted.keySet().removeIf(key -> secrets.contains(key.asUtf8()));
    kept.keySet()
        .removeIf(key -> replace && target.contains(key) && !secrets.contains(key.toString()));
    Layers layers =
        undertaking.layers().or(key -> layerInSource(key, source.path(), target.path()));
    Map<Octets, StoredValue> promised =
        KeyUpdate.merged(kept, StoredFolders.values(wanted), layers);
    KeyUpdate.warningIfLayer(stored, promised, layers, target.path())
        .ifPresent(note -> Notes.print(spec, note));
    noteProfileLayers(store, source, target);
    promotion
        .map(Promotion::warnings)
        .orElseGet(lasting::notes)
        .forEach(note -> Notes.print(spec, "warning: " + note));
    Changes changes = now.changes(KeyUpdate.replacing(stored, promised, layers)).sparing(spared);
    noteSecrets(secrets, "--with-secrets includes it", changes.isEmpty());
    return changes;
  }

  /**
   * Returns the target keys that a promotion would leave out, for folders that the store cannot
   * promote: those that would change, and whose property is a secret in either folder.
   */
  private Set<String> secrets(
      Connection store,
      Folder source,
      Folder target,
      SortedMap<Bytes, KeyContent> wanted,
      SortedMap<Bytes, KeyContent> present) {
    int common = Bytes.utf8(target.path()).length();
    UnaryOperator<Bytes> origin = key -> source.key(key.dropFirst(common));
    Map<Bytes, KeyContent> values = new TreeMap<>(present);
    values.putAll(wanted);
    Set<Bytes> keys = Set.copyOf(values.keySet());
    keys.forEach(key -> values.putIfAbsent(origin.apply(key), values.get(key)));
    Set<String> found = SecretValues.among(store, values, undertaking.root());
    found.addAll(SecretValues.among(store, present, undertaking.root()));
    Layers layers = undertaking.layers();
    Set<String> groups =
        keys.stream()
            .filter(
                key -> found.contains(key.asUtf8()) || found.contains(origin.apply(key).asUtf8()))
            .map(key -> layers.groupOf(key.asUtf8()))
            .collect(Collectors.toSet());
    return keys.stream()
        .filter(
            key ->
                wanted.containsKey(key)
                    ? !present.containsKey(key) || !present.get(key).sameAs(wanted.get(key))
                    : replace)
        .map(Bytes::asUtf8)
        .filter(key -> groups.contains(layers.groupOf(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void noteProfileLayers(Connection store, Folder source, Folder target) {
    List<String> left =
        source.profileLayers(store, 0).stream()
            .filter(layer -> !layer.equals(target.path()))
            .toList();
    if (!left.isEmpty()) {
      Notes.print(
          spec,
          "the profile layers "
              + String.join(" and ", left)
              + " are not included; each needs a command of its own");
    }
  }

  /**
   * Maps a key in the target folder of a copy to its layer's prefix. For example, when {@code
   * config/} is copied to {@code backup/}, {@code backup/shop/size} gives {@code backup/shop/}.
   * Treating that as a layer keeps the properties intact, so that the folder can be copied back.
   */
  private Optional<String> layerInSource(String key, String source, String target) {
    return Optional.of(key)
        .filter(name -> name.startsWith(target))
        .flatMap(name -> undertaking.layers().prefixOf(source + name.substring(target.length())))
        .map(layer -> target + layer.substring(Math.min(layer.length(), source.length())));
  }
}
