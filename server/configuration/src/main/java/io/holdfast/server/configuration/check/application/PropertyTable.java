package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.UndeclaredNames;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An application's effective properties under some profiles, with their declarations and problems
 * according to its schemas.
 *
 * @param layers the prefixes, highest precedence first
 * @param versions the IDs of the schemas in effect
 * @param rows sorted by name, with the unset settings of frameworks last
 * @param unchecked the checks that the newest schema for these profiles cannot make
 * @param dialect empty if it is not known, and SmallRye's rules were assumed
 */
public record PropertyTable(
    List<String> layers,
    List<String> unreadableLayers,
    String mode,
    List<String> versions,
    List<Row> rows,
    List<String> unchecked,
    Optional<Dialect> dialect) {
  private static final int SUGGESTIONS_MAX = 500;

  /** The estimated memory per row, including its copies in gRPC and JSON form. */
  private static final long ROW_BYTES = 400;

  private static final long COPIES = 2;

  /**
   * A value that a key gives a property.
   *
   * @param literal whether applications leave the references and expressions in it unexpanded
   */
  public record Source(
      String key,
      String layer,
      long modRevision,
      boolean inDocument,
      String value,
      boolean tied,
      boolean literal) {}

  /**
   * One property.
   *
   * @param path the part of its key after the layer's prefix, such as {@code db/url}
   * @param hidden the values that {@code source} overrides, highest precedence first
   * @param unknown whether the application has schemas, and none of them declares this name
   * @param unsetSetting whether it is a setting of a framework that no key sets, and that has no
   *     problem
   */
  public record Row(
      String name,
      String path,
      boolean secret,
      Optional<Source> source,
      List<Source> hidden,
      Optional<PropertySchema> declared,
      boolean unknown,
      Optional<String> suggestion,
      Optional<String> problem,
      boolean unsetSetting) {}

  /**
   * Builds the table.
   *
   * @param profiles highest precedence first
   * @param declared the schemas to apply, the newest first
   */
  public static PropertyTable of(
      Application stored,
      List<String> profiles,
      List<String> versions,
      List<Declarations> declared,
      boolean dialectKnown,
      String mode,
      boolean expand) {
    return new Builder(stored, profiles, declared)
        .build(stored, versions, dialectKnown, mode, expand);
  }

  private static final class Builder {
    private final Optional<ApplicationRule> rule;
    private final Resolution resolution;
    private final EffectiveConfig config;
    private final Optional<List<Dependencies>> dependencies;
    private final Map<String, String> problems;
    private int suggestions;

    Builder(Application stored, List<String> profiles, List<Declarations> declared) {
      rule =
          declared.stream()
              .findFirst()
              .map(newest -> new ApplicationRule(stored.place(), newest, profiles, declared));
      resolution = new Resolution(stored, profiles, declared);
      config = resolution.config();
      dependencies = rule.map(one -> one.dependenciesIn(stored));
      problems = resolution.problems();
      Map<String, String> unreadable = new HashMap<>();
      config.unreadable().forEach((key, problem) -> unreadable.put(key.toString(), problem));
      for (StoredClaim claim : config.claims()) {
        problems.computeIfAbsent(claim.name(), name -> unreadable.get(claim.property().key()));
      }
    }

    PropertyTable build(
        Application stored, List<String> ids, boolean dialectKnown, String mode, boolean expand) {
      Set<String> names = new TreeSet<>(config.names());
      // SmallRye Config also offers a list as one comma-separated value. Show only the indexed
      // names, such as hosts[0], so that the list does not appear twice.
      names.removeIf(
          name -> config.dialect() == Dialect.SMALLRYE && !config.elementsOf(name).isEmpty());
      names.addAll(problems.keySet());
      Set<String> roots = new HashSet<>();
      config.bindable().forEach(claim -> roots.add(config.dialect().root(claim.name())));
      for (Declarations version : resolution.versions()) {
        version.exactNames().stream()
            .filter(name -> config.elementsOf(name).isEmpty())
            .filter(name -> !roots.contains(config.identity(name)))
            .forEach(names::add);
      }
      names.forEach(name -> WorkMeter.hold(ROW_BYTES + 2 * COPIES * name.length()));
      Set<String> secrets = resolution.secretsAmong(names);
      List<Row> rows =
          names.stream()
              .map(name -> row(name, secrets.contains(config.identity(name))))
              .sorted(Comparator.comparing(Row::unsetSetting))
              .toList();
      return new PropertyTable(
          config.layers(),
          config.layers().stream().filter(stored.context().unread()).toList(),
          mode,
          ids,
          expand ? expanded(rows, secrets) : rows,
          unchecked(rows),
          Optional.of(config.dialect()).filter(any -> dialectKnown));
    }

    /**
     * Expands the {@code ${...}} references in the rows, for clients that do not expand them. Such
     * clients have neither the application's defaults nor its overrides, so no schema is used.
     */
    private List<Row> expanded(List<Row> rows, Set<String> secrets) {
      Predicate<String> secret =
          name -> secrets.contains(config.identity(name)) || resolution.isSecret(name);
      Function<String, Expansion.Result> expansion =
          Expansion.partial(
              config,
              Optional.empty(),
              secret.or(name -> config.elementsOf(name).stream().anyMatch(secret)));
      return rows.stream()
          .map(
              row ->
                  config
                      .winner(row.name())
                      .map(StoredClaim::property)
                      .filter(value -> !value.isLiteral())
                      .map(
                          value ->
                              expansion.apply(value.value()) instanceof Expansion.Text text
                                  ? with(row, text)
                                  : row)
                      .orElse(row))
          .toList();
    }

    private static Row with(Row row, Expansion.Text text) {
      WorkMeter.hold(COPIES * text.value().length());
      return new Row(
          row.name,
          row.path,
          row.secret || text.secret() || Secrets.isIn(text.value()),
          row.source.map(
              one ->
                  new Source(
                      one.key,
                      one.layer,
                      one.modRevision,
                      one.inDocument,
                      text.value(),
                      one.tied,
                      one.literal)),
          row.hidden,
          row.declared,
          row.unknown,
          row.suggestion,
          row.problem,
          row.unsetSetting);
    }

    private List<String> unchecked(List<Row> rows) {
      if (resolution.versions().isEmpty()) {
        return List.of();
      }
      List<String> lines = new ArrayList<>(resolution.versions().get(0).unchecked());
      UndeclaredNames.note(
              rows.stream()
                  .filter(row -> row.declared().isEmpty() && !row.unknown())
                  .map(Row::name)
                  .toList())
          .ifPresent(lines::add);
      return lines;
    }

    private Row row(String name, boolean secret) {
      Optional<StoredClaim> winner = config.winner(name);
      boolean unknown = rule.isPresent() && rule.get().isUnknown(name, dependencies.orElseThrow());
      Optional<PropertySchema> declared =
          resolution.declarationsOf(name).stream()
              .min(Comparator.comparing(one -> !one.is(PropertySchema.Trait.RESTART_REQUIRED)))
              .map(one -> LocalProperties.isSetting(name) ? one.withoutRestart() : one);
      declared.ifPresent(one -> WorkMeter.hold(COPIES * one.toString().length()));
      return new Row(
          name,
          PropertyName.toPath(name, true).orElse(name),
          secret,
          winner.map(claim -> source(claim, false)),
          hidden(name, winner.flatMap(any -> config.anySpelling(name))),
          declared,
          unknown,
          unknown && suggestions++ < SUGGESTIONS_MAX ? rule.get().nearest(name) : Optional.empty(),
          Optional.ofNullable(problems.get(name)),
          winner.isEmpty()
              && problems.get(name) == null
              && resolution.versions().stream().allMatch(one -> one.isOfFramework(name)));
    }

    private List<Source> hidden(String name, Optional<StoredClaim> winner) {
      List<Source> hidden = new ArrayList<>();
      StoredClaim strongestOfRank = null;
      for (StoredClaim claim :
          resolution.claimsOn(name).stream().sorted(StoredClaim.STRONGEST_FIRST).toList()) {
        if (strongestOfRank == null || !claim.hasRankOf(strongestOfRank)) {
          strongestOfRank = claim;
        }
        // List only the overridden values, so skip the one that wins. Also skip a value from the
        // winner's own key, unless that key is a document: a key with slashes in its path can set
        // the same property twice, under two spellings of its name.
        if (winner
            .filter(
                one ->
                    one.equals(claim)
                        || (!claim.rank().inDocument()
                            && one.property().key().equals(claim.property().key())))
            .isEmpty()) {
          hidden.add(source(claim, competes(strongestOfRank.property(), claim)));
        }
      }
      return hidden;
    }

    /**
     * Whether two stored values of one property, which have equal precedence, should be shown as
     * conflicting. They conflict if they come from different keys. The exception is when the weaker
     * one, {@code claim}, is an entry of a document such as a YAML file, and both values are equal.
     */
    private static boolean competes(StoredProperty stronger, StoredClaim claim) {
      return !stronger.key().equals(claim.property().key())
          && !(claim.rank().inDocument() && stronger.value().equals(claim.property().value()));
    }

    private Source source(StoredClaim claim, boolean tied) {
      WorkMeter.hold(
          ROW_BYTES
              + COPIES * (claim.property().key().length() + claim.property().value().length()));
      return new Source(
          claim.property().key(),
          config.layers().get(claim.rank().layer()),
          claim.property().modRevision(),
          claim.rank().inDocument(),
          claim.property().text(),
          tied,
          claim.property().isLiteral() && Literals.isExpanded(claim.property().text()));
    }
  }
}
