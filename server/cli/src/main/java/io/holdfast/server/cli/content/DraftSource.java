package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.cli.text.Notes;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say what a draft changes. Properties map to keys as in an import. */
public final class DraftSource {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--set", paramLabel = "name=value", description = "Set a property. Repeatable.")
  private List<String> set = new ArrayList<>();

  @Option(
      names = "--literal",
      description = "Give applications exactly the values of --set, as put --literal does.")
  private boolean literal;

  @Option(names = "--unset", paramLabel = "name", description = "Delete a property. Repeatable.")
  private List<String> unset = new ArrayList<>();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "file",
      description = "Set the properties of a file, as import does; - for standard input.")
  private String file;

  @Option(
      names = "--prune",
      description = "With --file: delete the keys that it lacks, in each layer that it has.")
  private boolean prune;

  @Mixin private FileOptions fileOptions;

  /**
   * Reads the file and checks the options.
   *
   * @param target the application's prefix
   * @return a function that compares the wanted values with the store
   */
  public Function<Connection, List<KeyChange>> read(String target, Access access) {
    if (file == null && (prune || (set.isEmpty() && unset.isEmpty()))) {
      throw CommandFailure.usage(
          prune ? "--prune needs --file" : "no changes given", "Specify --set, --unset or --file.");
    }
    if (literal && set.isEmpty()) {
      throw CommandFailure.usage("--literal needs --set", "It does not apply to a file.");
    }
    Function<String, ImportOptions> options =
        name -> fileOptions.forFile(name).withRoot(root(target));
    Optional<ImportedFiles> files =
        Optional.ofNullable(file)
            .map(name -> new ImportedFiles(name, Folder.of(target), options, prune, prune));
    Optional<ImportPlan> ofSet = set.isEmpty() ? Optional.empty() : Optional.of(planOfSet(target));
    return store -> {
      SortedMap<Bytes, Change> byKey = new TreeMap<>();
      if (files.isPresent()) {
        Changes ofFiles = files.get().changes(access, store, this::note);
        ofFiles.order().requireOneRevision();
        ofFiles.order().notes().forEach(this::note);
        ofFiles.all().forEach(change -> byKey.put(change.key(), change));
      }
      ofSet.ifPresent(
          plan ->
              ImportedFiles.add(
                  plan, ImportCommand.stored(plan, access, store), byKey, this::note));
      Folder layer = layer(target);
      for (String assignment : set) {
        String[] parts = assignment.split("=", 2);
        String key = layer.path() + parts[0];
        StoredExpressions.check(key, parts[1], literal, this::note);
        if (!literal) {
          ExpandedSecrets.refuseEscapes(store, key, Bytes.utf8(parts[1]), "--literal", this::note);
          ExpandedSecrets.check(store, key, Bytes.utf8(parts[1]), "--literal", this::note);
        }
      }
      Map<Bytes, KeyContent> stored = unset.isEmpty() ? Map.of() : layer.read(store, 0);
      Dialect dialect =
          unset.isEmpty()
              ? Dialect.SMALLRYE
              : fileOptions
                  .dialect()
                  .or(() -> new PublishedDialects(store).of(target).effective())
                  .orElse(Dialect.SMALLRYE);
      deletions(layer, stored, dialect).forEach(one -> byKey.put(one.key(), one));
      Changes changes = new Changes(List.copyOf(byKey.values()), List.of()).sparingLeases();
      changes.spared().forEach(one -> note(one.key().asUtf8() + " has a lease and is left alone"));
      return changes.all().stream().map(Change::conditional).toList();
    };
  }

  private static String root(String target) {
    return target.substring(0, target.lastIndexOf('/', target.length() - 2) + 1);
  }

  /**
   * Returns the description that error messages use if creating the draft {@code name} fails,
   * including the permission that it needs.
   *
   * @param target the application's key prefix
   */
  public Action creation(String name, String target) {
    String where = fileOptions.profile().isPresent() ? "" : " without --profile";
    return new Action(
        "create", "the draft " + name + where, "--prefix readwrite " + layer(target).path());
  }

  private void note(String text) {
    Notes.print(spec, text);
  }

  private Folder layer(String target) {
    return Folder.of(fileOptions.profile().map(ApplicationKeys.of(target)::layer).orElse(target));
  }

  private ImportPlan planOfSet(String target) {
    Properties properties = new Properties();
    for (String assignment : set) {
      String[] parts = assignment.split("=", 2);
      if (parts.length < 2 || parts[0].isBlank()) {
        throw CommandFailure.usage("--set expects name=value", "Example: --set pool.size=20");
      }
      if (unset.contains(parts[0]) || properties.setProperty(parts[0], parts[1]) != null) {
        throw CommandFailure.usage("the property " + parts[0] + " is given twice", "");
      }
    }
    StringWriter text = new StringWriter();
    try {
      properties.store(text, null);
      return new ImportPlan(
          text.toString().getBytes(StandardCharsets.UTF_8),
          target,
          new ImportOptions("set.properties")
              .withProfile(fileOptions.profile().orElse(""))
              .withRoot(root(target))
              .withDialect(fileOptions.dialect().orElse(null))
              .withLiteral(literal)
              .withAsWritten(true)
              .withAllProperties(true)
              .withStoredSpellings(true));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage("--set: " + invalid.getMessage(), "");
    }
  }

  /**
   * Returns the deletions for {@code --unset}: every spelling of each name, and the elements of a
   * list.
   */
  private List<Change> deletions(Folder layer, Map<Bytes, KeyContent> stored, Dialect dialect) {
    List<Change> deletions = new ArrayList<>();
    for (String name : unset) {
      int before = deletions.size();
      String wanted = dialect.visible(name);
      stored.forEach(
          (path, held) -> {
            String property = PropertyName.of(path.asUtf8()).map(dialect::visible).orElse("");
            if (property.equals(wanted)
                || (property.startsWith(wanted + "[") && path.asUtf8().contains("["))) {
              if (held.hasLeaseHolder()) {
                throw CommandFailure.failed(
                    "cannot unset " + name + ": its key has a lease",
                    "Stop the program that holds it, or run holdfast lease revoke "
                        + Long.toHexString(held.leaseId())
                        + ".");
              }
              deletions.add(new Change(layer.key(path), Optional.of(held), Optional.empty()));
            }
          });
      if (deletions.size() == before) {
        throw CommandFailure.failed(
            "no key under " + layer.path() + " sets " + name,
            "See holdfast config show for its layer. To change a document, use --file --document.");
      }
    }
    return deletions;
  }
}
