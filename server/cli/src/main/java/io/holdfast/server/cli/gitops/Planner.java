package io.holdfast.server.cli.gitops;

import static io.holdfast.formats.layers.Layer.SHARED;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Position;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Login;
import io.holdfast.server.cli.application.SharedLayerUsers;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.plan.PublishedDialects;
import io.holdfast.server.cli.plan.SecretKeys;
import io.holdfast.server.input.Spelling;
import java.nio.file.Path;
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
  private final Digest files = new Digest();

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
      Access access,
      ConfigurationFolder folder,
      FolderOptions options,
      boolean prune,
      boolean hashes) {
    this.store = store;
    this.access = access;
    this.folder = folder;
    this.options = options;
    this.prune = prune;
    this.hashes = hashes;
    encrypted = SecretKeys.encryptedRanges(store);
    users = SharedLayerUsers.under(store, options.root());
    published = new PublishedDialects(store);
    published.load(
        Stream.concat(
                Stream.of(SHARED), folder.applications().stream().filter(options::hasApplication))
            .map(options::target)
            .toList());
    spring = new SpringPrecedence(folder, options.dialectOf(SHARED, published));
    differences = new ConfigServerDifferences(folder);
  }

  private boolean isEncrypted(String key) {
    for (KeyRange range : encrypted.orElse(List.of())) {
      if (range.contains(Bytes.utf8(key))) {
        return true;
      }
    }
    return false;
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
    parsed.forEach(this::checkCiphers);
    ApplicationFiles merged = spring.merge(name, parsed);
    // With --prune, fail unless the user may read all profiles, since any may have keys to delete.
    StoredApplication stored =
        absent
            ? StoredApplication.empty(options.root(), name)
            : StoredApplication.read(store, access, options, name, merged.layers().keySet(), prune);
    ApplicationUpdate update =
        new ApplicationUpdate(
            merged, stored, options, unmanaged(name, parsed), prune, this::isEncrypted);
    return new Comparison(parsed, merged, stored, update, update.changes());
  }

  private Unmanaged unmanaged(String name, List<ApplicationFile> parsed) {
    return folder
        .unmanaged()
        .of(name, folder.excludedProfiles(name, SpringPrecedence.isSpring(parsed)));
  }

  /**
   * Rejects {@code {cipher}} values. Config Server decrypts them, but the store does not, so an
   * application would get the ciphertext.
   */
  private void checkCiphers(ApplicationFile file) {
    Optional<Position> first = file.firstCipher();
    if (first.isPresent() && !options.keepsCiphers()) {
      throw CommandFailure.usage(
          TerminalText.line(
              "%s, line %d: the store does not decrypt {cipher} values"
                  .formatted(folder.directory().resolve(file.source().path()), first.get().line())),
          "Replace them with placeholders or their plain text. If the application decrypts them itself, add --keep-ciphers.");
    }
  }

  /**
   * Reports all selected applications, with the store's findings for writing them with these
   * options.
   */
  void plan(PlanReport report, WriteOptions write, CommitOrder order) {
    SortedSet<String> names = selected();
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
      for (String name : abandoned(drafts.get(), present, report)) {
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
    present.ifPresent(all -> noteAbsent(all, report));
    noteDifferences(report);
    bounded(List.copyOf(order.notes())).forEach(report::note);
    if (writesProfiles && encrypted.isEmpty()) {
      report.note(
          "only administrators see which prefixes are encrypted at rest; a rule for a base layer"
              + " does not cover the layers of its profiles");
    }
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
      notes.addAll(bounded(spring.outdatedCopies(one, options, published)));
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
      ApplicationDrafts drafts, Optional<SortedSet<String>> present, PlanReport report) {
    SortedSet<String> own = new TreeSet<>();
    Set<String> foreign = new HashSet<>();
    for (Rollout old : drafts.open()) {
      String name = ApplicationKeys.of(old.draft().target()).application();
      if (folder.applications().contains(name)) {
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
                .formatted(ApplicationDrafts.referenceOf(old), name));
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
    new FolderLevel(folder, options, store).check();
    if (options.applications().isEmpty()) {
      if (folder.applications().isEmpty()) {
        throw CommandFailure.usage(
            TerminalText.line(folder.directory() + " contains no configuration files"),
            "Expected files such as orders/application.yaml or orders.yml.");
      }
      options.requireProfiles(store, folder.applications());
      return new TreeSet<>(folder.applications());
    }
    for (String name : options.applications()) {
      if (!prune && !folder.applications().contains(name)) {
        throw CommandFailure.usage(
            TerminalText.line(folder.directory() + " has no files of the application " + name),
            Spelling.nearest(name, folder.applications(), SUGGESTION_DISTANCE_MAX)
                .map(near -> TerminalText.line("Did you mean " + near + "?"))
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
      one.files().forEach(file -> files.add(file.source().path()).add(file.text()));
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
    notes.addAll(bounded(HiddenValues.of(one.update(), shared.map(Comparison::update))));
    if (!prune && one.update().leavesOtherKeys() && pruningDeletesMore(one)) {
      notes.add(one.name() + " keeps stored keys that its files lack; see --prune");
    }

    return notes;
  }

  /**
   * Returns whether running with {@code --prune} would delete more keys, by planning that run. It
   * is not enough to look for stored keys that the files lack, because pruning keeps some of them,
   * such as keys with a lease.
   */
  private boolean pruningDeletesMore(Comparison one) {
    try {
      return !one.update()
          .deletions()
          .containsAll(
              new ApplicationUpdate(
                      one.merged(),
                      one.stored(),
                      options,
                      unmanaged(one.name(), one.files()),
                      true,
                      this::isEncrypted)
                  .deletions());
    } catch (CommandFailure refused) {
      // Planning failed only because of --prune, so there is something to prune. If the user adds
      // the option, the command explains the failure.
      return true;
    }
  }

  private void noteDifferences(PlanReport report) {
    bounded(differences.notes()).forEach(report::note);
    if (!differences.ofSeveralNames().isEmpty()) {
      report.note(
          "a client that lists several names in spring.cloud.config.name can get other values than"
              + " from Config Server, because sections and copies rank like a profile's file: "
              + some(differences.ofSeveralNames()));
    }
  }

  private void noteAbsent(SortedSet<String> present, PlanReport report) {
    SortedSet<String> absent = new TreeSet<>(present);
    absent.removeAll(folder.applications());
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

  Path directory() {
    return folder.directory();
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
        cluster(),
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
      return StoredApplication.read(store, access, options, name, Set.of(""), false).version();
    } catch (CommandFailure failed) {
      if (failed.exitCode() != ExitCodes.REFUSED) {
        throw failed;
      }
      return null;
    }
  }

  /** Returns the cluster's ID, from the first member that responds. */
  String cluster() {
    HoldfastException failure = null;
    for (String endpoint : store.endpoints()) {
      try {
        return Long.toHexString(
            Administration.of(store).maintenance().status(endpoint).clusterId());
      } catch (HoldfastException failed) {
        failure = failed;
      }
    }
    throw failure;
  }
}
