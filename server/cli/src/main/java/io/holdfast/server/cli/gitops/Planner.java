package io.holdfast.server.cli.gitops;

import static io.holdfast.formats.layers.Layer.SHARED;

import io.holdfast.api.internal.Spelling;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Login;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.content.LastingValues;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.plan.SecretKeys;
import io.holdfast.server.cli.rpc.StoreQueries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a folder with the store, a few applications at a time, and reports what would change.
 */
final class Planner {
  private static final int NAMED_MAX = 20;
  private static final int SUGGESTION_DISTANCE_MAX = 2;

  private final Connection store;
  private final StoredApplication.Reader reader;
  private final Access access;
  private final ConfigurationFolder folder;
  private final FolderOptions options;
  private final boolean prune;

  /**
   * Whether to hash the files and stored keys that are read, so that {@code apply} can detect later
   * changes to them.
   */
  private final boolean hashes;

  private final Optional<List<KeyRange>> encrypted;
  private final SpringPrecedence spring;
  private final PublishedDialects published;
  private final ConfigServerDifferences differences;

  private final SortedMap<String, String> versions = new TreeMap<>();
  private final SortedMap<String, String> changed = new TreeMap<>();

  /** A hash of each application's files. They are combined by name, whatever the order of work. */
  private final SortedMap<String, String> fileHashes = new TreeMap<>();

  private final EarlierWrites earlier;
  private final LastingValues lasting;
  private final List<String> openingNotes = new ArrayList<>();

  /** Why applying the files would not give the applications their values, each with a remedy. */
  private final Set<String> obstacles = new ConcurrentSkipListSet<>();

  /** Whether a stored key stays that the files lack and that is not declared unmanaged. */
  private volatile boolean leavesKeys;

  /**
   * For each shared layer that changes, in write order: the applications whose changes are written
   * in the same revision.
   */
  private final Map<String, SortedSet<String>> joined = new LinkedHashMap<>();

  /**
   * For each named shared layer in use, the applications that use it and that the user may read.
   */
  private final SortedMap<String, List<String>> users;

  /**
   * The applications whose files match their stored keys, but that still have a draft from an
   * earlier run. {@code apply} withdraws those drafts.
   */
  private final SortedSet<String> reverted = new ConcurrentSkipListSet<>();

  /**
   * The dialect of each application's files, by key prefix. It is recorded after the write, because
   * the store may be unable to infer it from the keys.
   */
  private final Map<String, Dialect> dialects = new HashMap<>();

  private boolean writesProfiles;

  Planner(
      Connection store,
      StoredApplication.Reader reader,
      Access access,
      ConfigurationFolder folder,
      FolderOptions options,
      boolean prune,
      boolean hashes) {
    this.store = store;
    this.reader = reader;
    this.access = access;
    this.folder = folder;
    this.options = options;
    this.prune = prune;
    this.hashes = hashes;
    encrypted = SecretKeys.encryptedRanges(store);
    users = StoreQueries.sharedLayerUsers(store, options.root());
    published = new PublishedDialects(store);
    published.load(
        Stream.concat(
                Stream.of(SHARED), folder.applications().stream().filter(options::hasApplication))
            .map(options::target)
            .toList());
    spring = new SpringPrecedence(folder, options.dialectOf(SHARED, published));
    earlier = new EarlierWrites(store, folder.checkout());
    lasting = LastingValues.forWriting(store, List.of(options.root()), openingNotes::add);
    differences = new ConfigServerDifferences(folder);
  }

  private boolean isEncrypted(String key) {
    return encrypted.orElse(List.of()).stream().anyMatch(range -> range.contains(Bytes.utf8(key)));
  }

  /** Reads an application's files and keys, as they are now. */
  Comparison compare(String name) {
    return compare(name, false);
  }

  /**
   * Compares the files of the application {@code name} with its stored keys.
   *
   * @param absent whether the application is known to have no keys, so that the store is not read
   */
  private Comparison compare(String name, boolean absent) {
    List<ApplicationFile> parsed = folder.read(name, published);
    parsed.forEach(folder::check);
    ApplicationFiles merged = spring.merge(name, parsed);
    // With --prune, fail unless the user may read all profiles, since any may have keys to delete.
    StoredApplication stored =
        absent
            ? StoredApplication.empty(options.root(), name)
            : StoredApplication.read(
                store, reader, access, options, name, merged.layers().keySet(), prune);
    Comparison found = corrected(parsed, merged, stored);
    LastingValues own = lasting.under(stored.place().ownPrefixes());
    Changes changes =
        own.spare(
            found.changes(),
            () -> compare(parsed, merged, found.stored().with(own)).changes(),
            found.update().notes()::add);
    return new Comparison(parsed, merged, found.stored(), found.update(), changes);
  }

  private Comparison corrected(
      List<ApplicationFile> parsed, ApplicationFiles merged, StoredApplication stored) {
    Comparison found = compare(parsed, merged, stored);
    return reader
        .corrected(stored, found.changes().all())
        .map(real -> compare(parsed, merged, real))
        .orElse(found);
  }

  private Comparison compare(
      List<ApplicationFile> parsed, ApplicationFiles merged, StoredApplication stored) {
    String name = stored.name();
    // --prune deletes an application without files only if --application names it.
    boolean prunes =
        prune && (folder.applications().contains(name) || !options.applications().isEmpty());
    ApplicationUpdate update =
        new ApplicationUpdate(
            merged,
            stored,
            options,
            unmanaged(name, parsed),
            prunes,
            (profile, revision) -> earlier.include(stored.place(), profile, revision),
            this::isEncrypted);
    return new Comparison(parsed, merged, stored, update, update.changes());
  }

  private Unmanaged unmanaged(String name, List<ApplicationFile> parsed) {
    return folder
        .unmanaged()
        .of(name, folder.excludedProfiles(name, SpringPrecedence.isSpring(parsed)));
  }

  /**
   * Reports all selected applications, with the store's findings for writing them with these
   * options.
   */
  void plan(PlanReport report, WriteOptions write, CommitOrder order) {
    SortedSet<String> names = selected();
    Set<String> all = Set.copyOf(names);
    openingNotes.forEach(report::note);
    if (!folder.skipped().isEmpty()) {
      report.note("skipped, as no application has such a file: " + some(folder.skipped()));
    }
    List<Comparison> shared =
        Stream.concat(Stream.of(SHARED), users.keySet().stream())
            .filter(name -> names.contains(name))
            .map(this::compare)
            .toList();
    Optional<SortedSet<String>> present = storedApplications(report);
    boolean complete = present.isPresent() && StoredApplication.mayRead(store, options.root());
    FolderPreview preview = new FolderPreview(store, write, report);
    Optional<ApplicationDrafts> drafts = write.drafts(store, options);
    List<Comparison> leading = beginWith(shared, names, preview, drafts.isPresent());
    Lookahead.forEach(
        names,
        name -> {
          Comparison one = compare(name, complete && !present.orElseThrow().contains(name));
          List<Comparison> read =
              leading.stream().filter(layer -> reads(name, layer.name())).toList();
          List<String> notes =
              notes(one, read.stream().filter(layer -> layer.name().equals(SHARED)).findFirst());
          dialectNote(one, drafts.isPresent()).ifPresent(notes::add);
          read.stream()
              .filter(any -> drafts.isPresent() && !one.changes().isEmpty())
              .flatMap(layer -> new DraftOrder(layer, one).note().stream())
              .forEach(notes::add);
          return entry(one, notes, drafts, order);
        },
        next -> {
          record(next.one());
          preview.add(next);
        });
    if (drafts.isPresent() && options.applications().isEmpty()) {
      for (String name : abandoned(drafts.get(), all, present, report)) {
        preview.add(entry(compare(name, true), List.of(), drafts, order));
      }
    }
    preview.flush();
    // Report the shared layers last. Their report includes the effect on applications that have no
    // changes of their own, and those are known only after all applications have been compared.
    leading.forEach(
        one ->
            preview.addShared(
                entry(one, notesOfShared(one, drafts.isPresent()), drafts, order),
                options.givenDialect(),
                changed.keySet()));
    present.ifPresent(stored -> noteAbsent(stored, all, report));
    noteDifferences(report);
    bounded(List.copyOf(order.notes())).forEach(report::note);
    if (writesProfiles && encrypted.isEmpty()) {
      report.note(
          "only administrators see which prefixes are encrypted at rest; a rule for a base layer"
              + " does not cover the layers of its profiles");
    }
    bounded(List.copyOf(obstacles)).forEach(report::refuse);
    report.end();
  }

  /**
   * Previews the changes to the shared layers, which are written before those of the applications.
   * A shared layer that is written in the same revision as an earlier one is left out.
   *
   * @param names the applications and shared layers that remain to be planned; the returned layers
   *     are removed from it
   * @return the shared layers that were not left out
   */
  private List<Comparison> beginWith(
      List<Comparison> shared, Set<String> names, FolderPreview preview, boolean drafts) {
    List<Comparison> leading = new ArrayList<>();
    for (Comparison one : shared) {
      // Skip a shared layer that is written in the same revision as an earlier shared layer. It is
      // planned and reported later, like an ordinary application.
      if (!isJoined(one.name())) {
        names.remove(one.name());
        leading.add(one);
        record(one);
        if (!one.changes().isEmpty()) {
          joined.put(one.name(), new TreeSet<>());
          preview.begin(
              one.name(), drafts ? one.changes() : join(one, names), joined.get(one.name()));
        }
      }
    }
    return leading;
  }

  private List<String> notesOfShared(Comparison one, boolean drafts) {
    List<String> notes = notes(one, Optional.empty());
    if (one.name().equals(SHARED)) {
      notes.addAll(
          bounded(
              spring.checkCopies(
                  one,
                  options,
                  published,
                  other -> compare(other).changes().isEmpty(),
                  obstacles::add)));
    } else {
      dialectNote(one, drafts).ifPresent(notes::add);
    }
    return notes;
  }

  private boolean reads(String application, String sharedLayer) {
    return sharedLayer.equals(SHARED) || users.get(sharedLayer).contains(application);
  }

  private boolean isJoined(String name) {
    return joined.values().stream().anyMatch(names -> names.contains(name));
  }

  /** Builds an application's preview entry. May be called on any thread. */
  private FolderPreview.Entry entry(
      Comparison one, List<String> notes, Optional<ApplicationDrafts> drafts, CommitOrder order) {
    ApplicationDrafts.Update update =
        drafts
            .map(all -> all.compare(one.name(), one.changes().all()))
            .orElse(ApplicationDrafts.Update.NONE);
    if (one.changes().isEmpty() && !update.steps().isEmpty()) {
      reverted.add(one.name());
    }
    return new FolderPreview.Entry(one, notes, order.check(one, update.steps()), update);
  }

  /**
   * Returns the applications whose drafts {@code --prune} deletes. Such an application has no files
   * and no stored keys, and the current user wrote its drafts. Any other draft of an application
   * without files only causes a warning, because it may come from another directory of files.
   */
  private SortedSet<String> abandoned(
      ApplicationDrafts drafts,
      Set<String> planned,
      Optional<SortedSet<String>> present,
      PlanReport report) {
    SortedSet<String> own = new TreeSet<>();
    Set<String> foreign = new HashSet<>();
    for (Rollout old : drafts.open()) {
      String name = ApplicationKeys.of(old.draft().target()).application();
      if (planned.contains(name)) {
        continue;
      }
      if (prune
          && present.filter(all -> !all.contains(name)).isPresent()
          && old.draft().author().equals(access.login().map(Login::name))) {
        own.add(name);
      } else {
        foreign.add(name);
        report.note(
            ("warning: the draft %1$s stays, although the folder has no application %2$s; if it"
                    + " came from this folder, run holdfast draft delete %1$s")
                .formatted(RolloutCommand.withLayers(old), name));
      }
    }
    own.removeAll(foreign);
    return own;
  }

  /**
   * Returns the hashes of the files and keys, as {@link #saved} would after {@link #plan}, without
   * previewing or printing anything. Call it only on an unused planner.
   */
  SavedPlan inputs() {
    SortedSet<String> names = selected();
    if (names.remove(SHARED)) {
      record(compare(SHARED));
    }
    Lookahead.forEach(names, this::compare, this::record);
    return saved();
  }

  private SortedSet<String> selected() {
    FolderLevel level = new FolderLevel(folder, options, store);
    level.check();
    folder.requireAllRead();
    level.checkNames();
    if (options.applications().isEmpty()) {
      if (folder.applications().isEmpty()) {
        throw CommandFailure.usage(
            folder.directory() + " contains no configuration files",
            "Expected files such as orders/application.yaml or orders.yml.");
      }
      options.requireProfiles(store, folder.applications());
      SortedSet<String> names = new TreeSet<>(folder.applications());
      names.addAll(earlier.applicationsWithoutFiles(folder, reader, access, options));
      return names;
    }
    for (String name : options.applications()) {
      if (!prune && !folder.applications().contains(name)) {
        throw CommandFailure.usage(
            folder.directory() + " has no files of the application " + name,
            Spelling.nearest(name, folder.applications(), SUGGESTION_DISTANCE_MAX)
                .map(near -> "Did you mean " + near + "?")
                .orElse("To delete its keys, add --prune; see also --known-applications."));
      }
    }
    options.requireProfiles(store, options.applications());
    return new TreeSet<>(options.applications());
  }

  /**
   * Returns a note that {@code apply} will record the application's dialect (Spring Boot or
   * SmallRye Config) in the store, if that is news to the store.
   */
  private Optional<String> dialectNote(Comparison application, boolean drafts) {
    Dialect used = application.merged().dialect();
    return Optional.of(options.target(application.name()))
        .filter(target -> application.files().stream().anyMatch(ApplicationFile::isDialectKnown))
        .filter(target -> published.isNew(target, used, !drafts))
        .filter(
            target ->
                drafts
                    || published.of(target).presumed().isPresent()
                    || !application.update().after().signs().equals(Optional.of(used)))
        .map(
            target ->
                "apply records the dialect %s for %s, by which the console and config show then resolve its properties"
                    .formatted(used, target));
  }

  /**
   * Stores whether each application reads its keys as Spring Boot or as SmallRye Config does. Call
   * it after the writes. With {@code drafts}, a dialect that the store already has is kept.
   */
  void recordDialects(boolean drafts, Consumer<String> notes) {
    published.record(dialects, !drafts, notes);
  }

  private void record(Comparison one) {
    differences.add(one);
    if (one.files().stream().anyMatch(ApplicationFile::isDialectKnown)) {
      dialects.put(options.target(one.name()), one.merged().dialect());
    }
    if (hashes) {
      versions.put(one.name(), one.stored().version());
      Digest files = new Digest();
      one.files().stream()
          .flatMap(file -> file.withImported().stream())
          .forEach(file -> files.add(file.source().path()).add(file.text()));
      fileHashes.put(one.name(), files.text());
    }
    if (!one.changes().isEmpty()) {
      changed.put(one.name(), hashes ? one.digestOfChanges() : "");
      writesProfiles =
          writesProfiles
              || one.names(Comparison.DELETES.negate().and(one::isOfProfile)).findAny().isPresent();
    }
  }

  /**
   * Returns the changes to write in the same revision as those of a shared layer, including the
   * layer's own. If a property moves from the shared layer to one of the applications in {@code
   * others}, that application's changes are included if they fit. Otherwise the property would be
   * missing between two revisions.
   */
  private Changes join(Comparison shared, Set<String> others) {
    Set<String> leaving = shared.names(Comparison.DELETES).collect(Collectors.toSet());
    List<Change> all = new ArrayList<>(shared.changes().all());
    Lookahead.forEach(
        others.stream()
            .filter(name -> !leaving.isEmpty() && !isJoined(name) && reads(name, shared.name()))
            .toList(),
        this::compare,
        one -> {
          List<Change> own = one.changes().all();
          if (one.names(Comparison.DELETES.negate()).anyMatch(leaving::contains)
              && new Changes(Stream.concat(all.stream(), own.stream()).toList(), List.of())
                  .fitsOneRevision()) {
            all.addAll(own);
            joined.get(shared.name()).add(one.name());
          }
        });
    return new Changes(all, List.of());
  }

  private List<String> notes(Comparison one, Optional<Comparison> shared) {
    List<String> notes = new ArrayList<>(one.merged().notes());
    if (!folder.applications().contains(one.name())) {
      notes.add(
          one.name()
              + (one.changes().isEmpty()
                  ? " has no files, and no keys to delete"
                  : " has no files, so its keys are deleted"));
    }
    for (String profile : unmanaged(one.name(), one.files()).excluded()) {
      if (prune && (profile.isEmpty() || one.stored().layers().containsKey(profile))) {
        notes.add(
            (profile.isEmpty() ? one.name() : one.stored().prefix(profile))
                + " is not pruned, as one of its files is excluded, encrypted or not checked out");
      }
    }
    notes.addAll(bounded(spring.copies(one)));
    spring.dialectNote(one).ifPresent(notes::add);
    notes.addAll(bounded(one.update().notes()));
    List<String> kept = !prune && one.update().leavesOtherKeys() ? keptFromPruning(one) : List.of();
    notes.addAll(bounded(checkHidden(one, shared, Set.copyOf(kept))));
    if (!kept.isEmpty()) {
      leavesKeys = true;
      notes.add(
          "%s keeps keys that its files lack, as this folder is not known to have written them: %s; list them in %s, or see --prune"
              .formatted(one.name(), some(kept), Unmanaged.FILE));
    }
    return notes;
  }

  /**
   * Refuses a new value that a stray key would hide, and returns warnings of the other hidden
   * values. A temporary change is no obstacle, because the value applies after its deadline.
   */
  private List<String> checkHidden(Comparison one, Optional<Comparison> shared, Set<String> stray) {
    List<String> warnings = new ArrayList<>();
    for (HiddenValues.Hidden hidden : HiddenValues.of(one, shared)) {
      if (hidden.isNew()
          && stray.contains(hidden.key())
          && !lasting.byKey().containsKey(Bytes.utf8(hidden.key()))) {
        obstacles.add(
            "%s; add it to the files, list it in %s, or delete it with --prune"
                .formatted(hidden.text(), Unmanaged.FILE));
      } else {
        warnings.add("warning: " + hidden.text());
      }
    }
    return warnings;
  }

  /**
   * Returns the further keys that {@code --prune} would delete, by planning that run. It is not
   * enough to look for stored keys that the files lack, because pruning keeps some of them, such as
   * keys with a lease.
   */
  private List<String> keptFromPruning(Comparison one) {
    Set<Change> deleted = one.update().deletions();
    try {
      return new ApplicationUpdate(
              one.merged(),
              one.stored(),
              options,
              unmanaged(one.name(), one.files()),
              true,
              (profile, revision) -> false,
              this::isEncrypted)
          .deletions().stream()
              .filter(change -> !deleted.contains(change) && !lasting.isAdded(change.key()))
              .map(change -> change.key().asUtf8())
              .sorted()
              .toList();
    } catch (CommandFailure refused) {
      // Planning failed only because of --prune, so there is something to prune. If the user adds
      // the option, the command explains the failure.
      return List.of("some under " + one.stored().prefix(""));
    }
  }

  private void noteDifferences(PlanReport report) {
    obstacles.addAll(differences.ambiguities());
    if (!differences.ofSeveralNames().isEmpty()) {
      report.note(
          "a client that lists several names in spring.cloud.config.name can get other values than"
              + " from Config Server, because sections and copies rank like a profile's file: "
              + some(differences.ofSeveralNames()));
    }
  }

  private void noteAbsent(SortedSet<String> present, Set<String> planned, PlanReport report) {
    SortedSet<String> absent = new TreeSet<>(present);
    absent.removeAll(planned);
    if (!absent.isEmpty()) {
      report.note(
          "in the store, but not in the folder: "
              + some(absent)
              + "; --prune deletes an application only if --application names it");
    }
  }

  /**
   * Returns the names of the applications in the store that the user may read. Returns an empty
   * {@code Optional} if {@code --application} is given, or if the user may not list the
   * applications.
   */
  private Optional<SortedSet<String>> storedApplications(PlanReport report) {
    if (!options.applications().isEmpty()) {
      return Optional.empty();
    }
    Optional<SortedSet<String>> names = StoredApplication.names(store, options.root());
    if (names.isEmpty() && prune) {
      report.note("this user may not list the other applications under " + options.root());
    }
    return names;
  }

  private static String some(Collection<String> names) {
    return String.join(", ", bounded(List.copyOf(names)));
  }

  private static List<String> bounded(List<String> texts) {
    if (texts.size() <= NAMED_MAX) {
      return texts;
    }
    List<String> first = new ArrayList<>(texts.subList(0, NAMED_MAX));
    first.add("and " + (texts.size() - NAMED_MAX) + " more");
    return first;
  }

  /**
   * Maps the name of each application that changes to a hash of its changes ({@link
   * Comparison#digestOfChanges}). The hashes are empty strings if this planner was created without
   * hashing.
   */
  SortedMap<String, String> changed() {
    return changed;
  }

  /** Returns whether the store or its drafts differ from the files. Call it after {@link #plan}. */
  boolean hasDrift() {
    return !changed.isEmpty() || !reverted.isEmpty() || leavesKeys;
  }

  SortedSet<String> reverted() {
    return reverted;
  }

  /**
   * Returns the names of the applications that change, with one list for each revision, in write
   * order.
   */
  List<List<String>> revisions() {
    List<List<String>> revisions = new ArrayList<>();
    joined.forEach(
        (layer, others) ->
            revisions.add(Stream.concat(Stream.of(layer), others.stream()).toList()));
    changed.keySet().stream()
        .filter(name -> !joined.containsKey(name) && !isJoined(name))
        .forEach(name -> revisions.add(List.of(name)));
    return revisions;
  }

  /** Returns the inputs of the plan, for saving it. Call it only once. */
  SavedPlan saved() {
    Set<String> planned = Set.copyOf(versions.keySet());
    versions.computeIfAbsent(SHARED, this::versionIfReadable);
    users.forEach(
        (layer, names) -> {
          if (names.stream().anyMatch(planned::contains)) {
            versions.computeIfAbsent(layer, this::versionIfReadable);
          }
        });
    Digest files = new Digest();
    fileHashes.values().forEach(files::add);
    if (!folder.unmanagedText().isEmpty()) {
      files.add(Unmanaged.FILE);
      folder.unmanagedText().lines().forEach(files::add);
    }
    String ofFiles = files.text();
    Digest changes = new Digest().add(ofFiles);
    changed.values().forEach(changes::add);
    return new SavedPlan(
        folder
            .directory()
            .toString()
            .replace(folder.directory().getFileSystem().getSeparator(), "/"),
        options.arguments(),
        prune,
        SavedPlan.clusterOf(store),
        versions,
        ofFiles,
        changes.text());
  }

  /**
   * Returns a hash of a shared layer's keys and revisions, or null if the user may not read them. A
   * saved plan records it even if the folder does not change that layer, because applications
   * inherit its values.
   */
  private String versionIfReadable(String name) {
    try {
      return StoredApplication.read(store, reader, access, options, name, Set.of(""), false)
          .version();
    } catch (CommandFailure failed) {
      if (failed.exitCode() != ExitCodes.REFUSED) {
        throw failed;
      }
      return null;
    }
  }
}
