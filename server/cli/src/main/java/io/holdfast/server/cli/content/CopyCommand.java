package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.application.Promotion;
import io.holdfast.server.cli.plan.RevealHint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast copy}: copies a folder to another folder. */
@Command(
    name = "copy",
    description = "Copy a folder to another folder and show the changes.",
    footer = {
      "",
      "Examples:",
      "  holdfast copy staging/shop production/shop --dry-run     # preview the changes",
      "  holdfast copy staging/shop production/shop --replace     # make the"
          + " folders identical",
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
      description = "Promote a layer: create a draft instead of writing, and leave out secrets.")
  private String draft;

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
        new Promotion(store, source.path(), target.path(), undertaking.root(), replace);
    StoredFolders stored =
        new StoredFolders()
            .read(store, source, promotion.revision())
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
    for (String key : promotion.secretKeys()) {
      Notes.print(spec, key + " holds a secret and is left out; set it separately if it is needed");
    }
    promotion.warnings().forEach(text -> Notes.print(spec, "warning: " + text));
    if (all.isEmpty() && !promotion.secretKeys().isEmpty()) {
      Notes.print(spec, "if one is no secret, declare it with holdfast schema secrets --ordinary");
      Notes.print(spec, RevealHint.UNMASK);
    }
    WriteOrder order =
        new WriteOrder(Map.of(), List.of(), promotion.notes(), promotion.orderConflict());
    undertaking.propose(store, draft, promotion, new Changes(all, spared, order));
  }

  private Changes changes(Connection store, Folder source, Folder target) {
    SortedMap<Bytes, KeyContent> wanted =
        new StoredFolders().read(store, source, 0).within(source, target);
    if (wanted.isEmpty()) {
      throw new CommandFailure(ExitCodes.FAILED, "there are no keys under " + source.path(), "");
    }
    StoredFolders now = new StoredFolders().readWithLayer(store, target, undertaking.layers(), 0);
    List<Change> spared = now.spareLeased(wanted);
    Map<Octets, StoredValue> stored = now.values();
    Map<Octets, StoredValue> kept = new HashMap<>(stored);
    kept.keySet().removeIf(key -> replace && target.contains(key));
    Layers layers =
        undertaking.layers().or(key -> layerInSource(key, source.path(), target.path()));
    Map<Octets, StoredValue> promised =
        KeyUpdate.merged(kept, StoredFolders.values(wanted), layers);
    KeyUpdate.warningIfLayer(stored, promised, layers, target.path())
        .ifPresent(note -> Notes.print(spec, note));
    noteProfileLayers(store, source, target);
    return now.changes(KeyUpdate.replacing(stored, promised, layers)).sparing(spared);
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
