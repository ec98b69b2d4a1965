package io.holdfast.server.configuration.check.application;

import com.google.common.collect.Lists;
import io.holdfast.formats.flags.FlagChange;
import io.holdfast.formats.flags.FlagComparison;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.JoinedLists;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.TreeProperties;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.ShortList;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.configuration.model.RunningProfiles;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the properties that differ between two states of an application's layers. Each object is
 * used once.
 */
public final class Comparison {
  private static final int PROFILE_LISTS_MAX = 100;
  private static final int PROBLEMS_MAX = 100;
  private static final int NAME_CHARS_MAX = 200;
  private static final int NOTED_NAMES_MAX = 5;
  private static final int LARGE_VALUE_CHARS = 16 << 10;

  /** The estimated memory per changed property, including its copies in gRPC and JSON form. */
  private static final long CHANGE_BYTES = 400;

  private static final long COPIES = 2;

  private static final Comparator<List<String>> SHORTEST_FIRST =
      Comparator.<List<String>>comparingInt(List::size)
          .thenComparing(profiles -> String.join(",", profiles));

  private final Application before;
  private final Application after;
  private final Set<Octets> changed;
  private final Function<List<String>, List<Declarations>> schemas;
  private final RunningProfiles running;
  private final Dialect dialect;
  private final boolean planned;

  /**
   * The properties that are secret under any profiles, before or after. They are masked under all
   * profiles.
   */
  private final Set<String> secrets = new HashSet<>();

  /**
   * Maps the message of each problem that the change introduces to the profiles under which it
   * occurs. The list of profiles is empty for a key that the application could not read at all.
   */
  private final Map<String, List<String>> problems = new LinkedHashMap<>();

  /** The changed properties that are fixed at build time. */
  private final Set<String> fixed = new TreeSet<>();

  /** The changed properties that applications read before the store. */
  private final Set<String> settings = new TreeSet<>();

  /**
   * The names of the properties in each changed key, both as written and in normalized spelling.
   */
  private final Map<String, Set<String>> namesByKey = new HashMap<>();

  /** The changed keys that hold a secret whose effective value does not change. */
  private final Set<String> keysWithSecrets = new HashSet<>();

  private final Map<List<String>, Optional<List<FlagChange>>> flagChanges = new HashMap<>();
  private final Map<String, Boolean> secretForms = new HashMap<>();
  private final Set<String> affectedLayers = new LinkedHashSet<>();

  /**
   * Creates a comparison of two states.
   *
   * @param changed the keys that differ between them
   * @param schemas returns the schemas to apply under a list of profiles, the newest first
   * @param planned whether {@code before} is the present state. Only then do the schemas tell which
   *     of the application's own values a new property replaces
   */
  public Comparison(
      Application before,
      Application after,
      Set<Octets> changed,
      Function<List<String>, List<Declarations>> schemas,
      RunningProfiles running,
      boolean planned) {
    this.running = running;
    this.planned = planned;
    this.dialect = after.dialect();
    this.before = before;
    this.after = after;
    this.changed = new HashSet<>(changed);
    this.schemas = schemas;
    changed.forEach(key -> namesByKey.put(key.toString(), new HashSet<>()));
  }

  /** Returns the changed keys that hold a secret in either state. Call it after {@link #run}. */
  public Stream<String> secretKeys() {
    return namesByKey.entrySet().stream()
        .filter(
            one ->
                keysWithSecrets.contains(one.getKey())
                    || one.getValue().stream().anyMatch(secrets::contains))
        .map(Map.Entry::getKey);
  }

  /** Returns the layers of all lists of profiles that read a changed key. */
  public Set<String> affectedLayers() {
    return affectedLayers;
  }

  /**
   * Compares the two states with no profile active, and under each list of profiles that occurs in
   * the application's layers.
   *
   * @param further more lists of profiles to compare, each with the highest precedence first
   */
  public Plan.Application run(
      Collection<List<String>> further, boolean reveal, Consumer<String> notes) {
    ApplicationKeys place = after.place();
    Set<String> changedLayers = new HashSet<>();
    changed.forEach(key -> layerOf(key).ifPresent(changedLayers::add));
    List<List<String>> lists = profileLists(further, notes);
    // As an optimization, compare the keys that no profile affects once, instead of once per
    // profile. That is not possible with a schema, which checks properties together, or in Spring,
    // where differently spelled names override each other.
    IndependentKeys independent =
        schemas.apply(List.of()).isEmpty() && dialect == Dialect.SMALLRYE
            ? IndependentKeys.of(before, after, changed)
            : IndependentKeys.NONE;
    List<Plan.Change> everywhere =
        compare(
            before.only(independent.affected()::contains),
            after.only(independent.affected()::contains),
            List.of());
    Application former = before.only(key -> !independent.all().contains(key));
    Application next = after.only(key -> !independent.all().contains(key));
    Map<List<String>, List<Plan.Change>> found = new LinkedHashMap<>();
    for (List<String> profiles : lists) {
      Set<String> layers = new LinkedHashSet<>(place.layers(inEffect(profiles)));
      layers.addAll(before.place().layers(inEffect(profiles)));
      List<Plan.Change> changes = new ArrayList<>(everywhere);
      if (layers.stream().anyMatch(changedLayers::contains)) {
        affectedLayers.addAll(layers);
        changes.addAll(compare(former, next, profiles));
        changes.sort(Comparator.comparing(Plan.Change::name));
      }
      found.put(profiles, changes);
    }
    note(fixed, Finding.FIXED_AT_BUILD_TIME, notes);
    note(settings, LocalProperties.READ_BEFORE_STORE, notes);

    List<Plan.Profile> profiles = new ArrayList<>();
    found.forEach(
        (active, changes) ->
            profiles.add(
                new Plan.Profile(
                    List.copyOf(Lists.reverse(active)),
                    withReportedRestarts(changes, active)
                        .map(change -> marked(change, reveal))
                        .toList())));
    return new Plan.Application(
        place.root(), place.application(), Optional.empty(), profiles, problemTexts());
  }

  /** Marks the changes that need a restart according to the instances' reports. */
  private Stream<Plan.Change> withReportedRestarts(
      List<Plan.Change> changes, List<String> profiles) {
    if (changes.isEmpty()) {
      return Stream.empty();
    }
    Predicate<String> needsRestart = running.needsRestart(profiles, dialect);
    return changes.stream().map(one -> needsRestart.test(one.name()) ? one.withRestart() : one);
  }

  /**
   * Returns a key's layer, looking in both states, because they can use different shared layers.
   */
  private Optional<String> layerOf(Octets key) {
    return after.place().layerOf(key.toString()).or(() -> before.place().layerOf(key.toString()));
  }

  /**
   * Passes {@code notes} a sentence for each property: its name followed by {@code statement}, such
   * as " is fixed at build time". If there are many properties, it passes one sentence for all.
   */
  private static void note(Set<String> names, String statement, Consumer<String> notes) {
    if (names.size() > NOTED_NAMES_MAX) {
      notes.accept("each of " + ShortList.of(names, NOTED_NAMES_MAX) + statement);
    } else {
      names.forEach(name -> notes.accept(name + statement));
    }
  }

  /**
   * Returns the profiles that are really active. A Spring application without an active profile
   * uses the profile {@code default}, so that is added. The exception is a write to the {@code
   * default} profile's own layer, which the result lists as a separate profile.
   */
  private List<String> inEffect(List<String> profiles) {
    boolean ownEntry =
        dialect == Dialect.SPRING
            && profiles.isEmpty()
            && changed.stream()
                .flatMap(key -> layerOf(key).stream())
                .anyMatch(layer -> Layer.hasProfile(layer, ProfileExpression.DEFAULT));
    return ownEntry ? profiles : dialect.inEffect(profiles);
  }

  /**
   * Returns the combinations of active profiles under which to compare the properties, including
   * those in {@code further}. Their number is limited, so the profiles that occur in the changed
   * keys are preferred. If any are left out, {@code notes} receives a message that says so.
   */
  private List<List<String>> profileLists(
      Collection<List<String>> further, Consumer<String> notes) {
    Set<List<String>> found = new LinkedHashSet<>(List.of(List.of()));
    found.addAll(before.profiles(changed::contains));
    found.addAll(after.profiles(changed::contains));
    found.addAll(further);
    found.addAll(after.profiles(key -> !changed.contains(key)));
    if (found.size() > PROFILE_LISTS_MAX) {
      notes.accept(
          "only 100 of the "
              + found.size()
              + " profiles and combinations of "
              + after.place().target()
              + " were examined");
    }
    return found.stream().limit(PROFILE_LISTS_MAX).sorted(SHORTEST_FIRST).toList();
  }

  private List<Plan.Change> compare(Application from, Application to, List<String> profiles) {
    List<Plan.Change> changes =
        WorkMeter.part(
            () -> {
              List<String> active = inEffect(profiles);
              List<Declarations> declared = schemas.apply(dialect.inEffect(profiles));
              return compare(
                  new Side(new Resolution(from, active, declared, this::hasSecretForm)),
                  new Side(new Resolution(to, active, declared, this::hasSecretForm)),
                  profiles);
            });
    changes.forEach(change -> WorkMeter.hold(heapBytes(change)));
    return changes;
  }

  private List<Plan.Change> compare(Side former, Side next, List<String> profiles) {
    Map<String, String> invalid = next.resolution.problems();
    Map<String, String> unreadable = unreadableKeys(next.config);
    List<String> names = new ArrayList<>(former.config.names());
    next.config.names().stream()
        .filter(name -> former.config.listed(name).isEmpty())
        .forEach(names::add);
    names.sort(null);
    List<Plan.Change> changes = new ArrayList<>();
    for (String name : names) {
      Optional<Plan.Value> from = former.valueOf(name);
      Optional<Plan.Value> to = next.valueOf(name);
      if (differ(from, to) && (former.isProperty(name) || next.isProperty(name))) {
        if (former.isSecret(name) || next.isSecret(name)) {
          secrets.add(name);
          secrets.add(next.config.identity(name));
        }
        if (next.resolution.has(name, Trait.BUILD_TIME) && to.isPresent()) {
          fixed.add(name);
        }
        if (LocalProperties.isSetting(name) && to.isPresent()) {
          settings.add(name);
        }

        changes.add(
            new Plan.Change(
                name,
                from.or(() -> ownValue(next, name, to.orElseThrow())),
                to,
                false,
                next.resolution.needsRestart(name),
                Optional.ofNullable(
                    invalid.containsKey(name) || from.isEmpty()
                        ? invalid.remove(name)
                        : unreadable.get(from.get().key())),
                name.equals(FlagDocument.PROPERTY) ? flagChanges(from, to) : Optional.empty()));
      }
    }
    if (!invalid.isEmpty()) {
      Set<String> added = new TreeSet<>(invalid.values());
      former.resolution.problems().values().forEach(added::remove);
      added.forEach(problem -> addProblem(problem, List.of(label(profiles))));
    }
    // A property that a secret refers to under these profiles is masked under all profiles.
    secrets.addAll(former.referenced);
    secrets.addAll(next.referenced);
    Set<String> examined = changes.stream().map(Plan.Change::name).collect(Collectors.toSet());
    noteKeys(former, examined);
    noteKeys(next, examined);
    return changes;
  }

  /**
   * Returns the application's own value that a new property replaces. It is shown only to a caller
   * who may read the application's layers for these profiles.
   */
  private Optional<Plan.Value> ownValue(Side side, String name, Plan.Value stored) {
    boolean readable =
        side.config.layers().stream()
            .filter(after.place()::isOwn)
            .noneMatch(after.context().unread());
    return planned && readable && !name.equals(FlagDocument.PROPERTY)
        ? side.resolution.ownValueReplacedBy(name, stored)
        : Optional.empty();
  }

  /**
   * Compares feature flag definitions, with a cache: many profiles have the same definitions, and
   * parsing takes much more memory than the result.
   */
  private Optional<List<FlagChange>> flagChanges(
      Optional<Plan.Value> from, Optional<Plan.Value> to) {
    return flagChanges.computeIfAbsent(
        List.of(textOf(from), textOf(to)),
        texts -> WorkMeter.part(() -> FlagComparison.of(texts.get(0), texts.get(1))));
  }

  /** Searches a large value only once, however many profiles have it. */
  private boolean hasSecretForm(String value) {
    return value.length() < LARGE_VALUE_CHARS
        ? SecretRule.hasSecretForm(value)
        : secretForms.computeIfAbsent(value, SecretRule::hasSecretForm);
  }

  private static String textOf(Optional<Plan.Value> side) {
    return side.flatMap(one -> one.expanded().or(one::value)).orElse("");
  }

  private void noteKeys(Side side, Set<String> examined) {
    for (StoredClaim claim : side.config.claims()) {
      String key = claim.property().key();
      Set<String> names = namesByKey.get(key);
      if (names != null) {
        names.add(claim.name());
        names.add(side.config.identity(claim.name()));
        if (!examined.contains(claim.name())
            && isEntry(claim)
            && !keysWithSecrets.contains(key)
            && side.holdsSecret(claim.name())) {
          keysWithSecrets.add(key);
        }
      }
    }
  }

  /**
   * Whether a value is a single property, as opposed to the whole text of a document. A document's
   * secrets are found entry by entry.
   */
  private static boolean isEntry(StoredClaim claim) {
    return claim.property().isListed() || claim.rank().inDocument();
  }

  private static boolean differ(Optional<Plan.Value> from, Optional<Plan.Value> to) {
    return from.isEmpty() || to.isEmpty()
        ? from.isPresent() != to.isPresent()
        : !from.get().value().equals(to.get().value())
            || !from.get().expanded().equals(to.get().expanded());
  }

  /**
   * Returns the written keys that the application would reject as a whole, each with the reason.
   */
  private Map<String, String> unreadableKeys(EffectiveConfig config) {
    Map<String, String> unreadable = new HashMap<>();
    config
        .unreadable()
        .forEach(
            (key, problem) -> {
              if (changed.contains(key)) {
                unreadable.put(key.toString(), problem);
                addProblem(Finding.violation(key.toString(), "", problem).toString(), List.of());
              }
            });
    return unreadable;
  }

  private static String label(List<String> profiles) {
    return profiles.isEmpty()
        ? "no profile"
        : Finding.shortened(String.join(",", Lists.reverse(profiles)), NAME_CHARS_MAX);
  }

  private void addProblem(String problem, List<String> where) {
    if (problems.size() <= PROBLEMS_MAX) {
      problems.computeIfAbsent(problem, first -> new ArrayList<>()).addAll(where);
    }
  }

  private List<String> problemTexts() {
    List<String> texts = new ArrayList<>();
    problems.forEach(
        (problem, where) ->
            texts.add(problem + (where.isEmpty() ? "" : " [" + String.join("; ", where) + "]")));
    if (texts.size() > PROBLEMS_MAX) {
      texts.set(PROBLEMS_MAX, "there are more problems than these 100");
    }
    return texts;
  }

  private Plan.Change marked(Plan.Change change, boolean reveal) {
    if (!secrets.contains(change.name()) && !secrets.contains(dialect.uniform(change.name()))) {
      return change;
    }
    return reveal
        ? new Plan.Change(
            change.name(),
            change.before(),
            change.after(),
            true,
            change.restartRequired(),
            change.problem(),
            change.flags())
        : change.masked();
  }

  /** Returns an estimate of the memory that a change takes until the response is sent. */
  public static long heapBytes(Plan.Change change) {
    long chars = (long) change.name().length() + change.problem().orElse("").length();
    for (FlagChange flag : change.flags().orElse(List.of())) {
      chars += CHANGE_BYTES / COPIES + flag.toString().length();
    }
    return CHANGE_BYTES + COPIES * (chars + chars(change.before()) + chars(change.after()));
  }

  private static long chars(Optional<Plan.Value> side) {
    if (side.isEmpty()) {
      return 0;
    }
    Plan.Value one = side.get();
    return (long) one.key().length()
        + one.layer().length()
        + one.value().orElse("").length()
        + one.expanded().orElse("").length();
  }

  /**
   * One side of the comparison: the application's effective properties either before or after the
   * change, for one list of active profiles.
   */
  private static final class Side {
    final Resolution resolution;
    final EffectiveConfig config;

    /**
     * The names of the secret properties whose value has a {@code ${...}} reference, and of the
     * properties that those references name.
     */
    final Set<String> referenced;

    private final Function<String, Expansion.Result> expansion;

    Side(Resolution resolution) {
      this.resolution = resolution;
      this.config = resolution.config();
      this.referenced =
          resolution.secretsAmong(
              config.claims().stream()
                  .filter(claim -> isEntry(claim) && claim.property().value().contains("${"))
                  .map(StoredClaim::name)
                  .collect(Collectors.toSet()));
      this.expansion =
          Expansion.partial(config, resolution.versions().stream().findFirst(), this::holdsSecret);
    }

    Optional<Plan.Value> valueOf(String name) {
      Optional<StoredClaim> listed = config.listed(name);
      if (listed.isEmpty()) {
        return Optional.empty();
      }
      StoredClaim claim = listed.get();
      String raw = claim.property().value();
      return Optional.of(
          new Plan.Value(
              Optional.of(raw),
              raw.indexOf('$') < 0
                  ? Optional.empty()
                  : expanded(raw).map(Expansion.Text::value).filter(text -> !text.equals(raw)),
              claim.property().key(),
              config.layers().get(claim.rank().layer())));
    }

    private Optional<Expansion.Text> expanded(String raw) {
      return raw.indexOf('$') >= 0 && expansion.apply(raw) instanceof Expansion.Text text
          ? Optional.of(text)
          : Optional.empty();
    }

    /**
     * Whether a name is a property to compare. A condition that activates a section of a document,
     * such as {@code spring.config.activate.on-profile}, is not.
     */
    boolean isProperty(String name) {
      return !repeatsElements(name)
          && !(config.listed(name).orElseThrow().rank().inDocument() && Section.isCondition(name));
    }

    /**
     * Whether a property has no value, or its value is just its list elements ({@code a[0]}, {@code
     * a[1]}) joined with commas.
     */
    private boolean repeatsElements(String name) {
      Optional<StoredClaim> whole = config.listed(name);
      if (whole.isEmpty()) {
        return true;
      }
      List<String> elements = config.elementsOf(name);
      return !elements.isEmpty()
          && config.dialect() == Dialect.SMALLRYE
          && Stream.ofNullable(JoinedLists.ofScalars(elements).get(name))
              .map(
                  all ->
                      all.stream().map(one -> config.winner(one).orElseThrow().property().value()))
              .anyMatch(
                  values ->
                      TreeProperties.joined(values.toList())
                          .equals(whole.get().property().value()));
    }

    private boolean holdsSecret(String name) {
      boolean secret = referenced.contains(config.identity(name)) || resolution.isSecret(name);
      for (String element : config.elementsOf(name)) {
        secret =
            secret || referenced.contains(config.identity(element)) || resolution.isSecret(element);
      }
      return secret;
    }

    boolean isSecret(String name) {
      Optional<StoredClaim> winner = config.winner(name);
      return winner.isPresent()
          && (holdsSecret(name)
              || expanded(winner.get().property().value())
                  .filter(text -> text.secret() || Secrets.isIn(text.value()))
                  .isPresent());
    }
  }
}
