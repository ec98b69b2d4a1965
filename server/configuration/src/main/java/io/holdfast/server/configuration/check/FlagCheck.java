package io.holdfast.server.configuration.check;

import com.google.common.primitives.Bytes;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.flags.FlagProperties;
import io.holdfast.formats.keys.Literals;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.configuration.check.application.Declarations;
import io.holdfast.server.configuration.check.application.FlagValues;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks feature flags. Each object is used once.
 *
 * <p>Definitions in {@code flagd} are checked with the parser of the OpenFeature provider. A
 * property below {@code features} is compared with its earlier value, to detect a change of type. A
 * flag in a key of its own is checked even without a schema; a flag inside a document is checked
 * only if its application has a schema.
 */
public final class FlagCheck {
  private static final long KEY_STEPS_MAX = 300_000_000;
  private static final byte[] DEFINITIONS = FlagDocument.PROPERTY.getBytes(StandardCharsets.UTF_8);
  private static final byte[] PROPERTIES = "features".getBytes(StandardCharsets.UTF_8);

  private final FullCheck check;
  private final StoreView values;
  private final Map<String, Mode> modes = new HashMap<>();

  FlagCheck(FullCheck check) {
    this.check = check;
    this.values = check.viewer().restrict(check.store());
  }

  /** Whether a written key may hold feature flags, judging by its name. Called for every write. */
  public static boolean concerns(SchemaIndex index, KeyRange written) {
    return written.isSingle()
        && namesFlags(written.start())
        && Planner.layerOf(index, Optional.empty(), Octets.of(written.start())).isPresent();
  }

  private static boolean namesFlags(byte[] text) {
    return Bytes.indexOf(text, DEFINITIONS) >= 0 || Bytes.indexOf(text, PROPERTIES) >= 0;
  }

  /** Whether a write certainly needs no check of feature flags. */
  static boolean acceptsQuickly(Write write) {
    return write.puts().stream().noneMatch(FlagCheck::mayHaveFlags);
  }

  private static boolean mayHaveFlags(Command.Put put) {
    return !Catalog.KEYS.contains(put.key())
        && (namesFlags(put.key().bytes()) || namesFlags(put.value()));
  }

  /** Reports the problems of the feature flags that a write puts. Unchanged values are skipped. */
  void check(Write write, Consumer<FullCheck.Result> results) {
    List<Command.Put> puts = write.puts().stream().filter(FlagCheck::mayHaveFlags).toList();
    if (puts.isEmpty()) {
      return;
    }
    Map<Octets, StoredValue> written = KeyState.EMPTY.after(write).values();
    DefinedFlags defined =
        new DefinedFlags(values, check.directory()::resolve, written, write.deletes());
    for (Command.Put put : puts) {
      Octets key = Octets.of(put.key().bytes());
      Optional<Layer> layer = Planner.layerOf(check.cache().index(), Optional.empty(), key);
      if (layer.isPresent() && written.containsKey(key)) {
        Mode mode =
            modes.computeIfAbsent(
                layer.get().owner().target(), target -> Catalog.modeOf(check.store(), target));
        if (mode != Mode.OFF) {
          findings(layer.get(), key, written.get(key), defined, true)
              .forEach(one -> results.accept(new FullCheck.Result(one, mode, Optional.empty())));
        }
      }
    }
  }

  /** Returns the findings for the feature flags in an application's own layers. */
  List<Finding> ofStored(ApplicationKeys place) {
    List<Finding> findings = new ArrayList<>();
    DefinedFlags defined =
        new DefinedFlags(values, check.directory()::resolve, Map.of(), List.of());
    for (String prefix : place.ownPrefixes()) {
      values.forEach(
          KeyRange.prefix(prefix),
          true,
          pair -> {
            if ((namesFlags(pair.key()) || namesFlags(pair.value()))
                && findings.size() < Finding.COUNT_MAX) {
              Octets key = Octets.of(pair.key());
              Optional<Layer> layer = Layer.of(key.toString(), place.root());
              WorkMeter.part(() -> stored(key))
                  .filter(any -> layer.isPresent())
                  .ifPresent(
                      value -> findings.addAll(findings(layer.get(), key, value, defined, false)));
            }
          });
    }
    return findings;
  }

  private List<Finding> findings(
      Layer layer, Octets key, StoredValue value, DefinedFlags defined, boolean isWrite) {
    List<Finding> findings = new ArrayList<>();
    Limit.attempt(
            KEY_STEPS_MAX,
            () -> {
              Optional<StoredValue> before = isWrite ? stored(key) : Optional.empty();
              if (before.filter(value::sameAs).isEmpty()) {
                new KeyCheck(layer, key.toString(), value, before).run(defined, findings);
              }
            })
        .filter(any -> key.toString().endsWith(FlagDocument.PROPERTY))
        .ifPresent(tooLarge -> findings.add(Finding.violation(key.toString(), "", tooLarge)));
    return findings;
  }

  private Optional<StoredValue> stored(Octets key) {
    return Optional.ofNullable(KeyState.read(values, key).values().get(key));
  }

  /** Checks the feature flags in one key. */
  private final class KeyCheck {
    private final Layer layer;
    private final String key;
    private final StoredValue value;
    private final Optional<KeyProperties> before;

    KeyCheck(Layer layer, String key, StoredValue value, Optional<StoredValue> before) {
      this.layer = layer;
      this.key = key;
      this.value = value;
      this.before = before.map(one -> new KeyProperties(key, layer.prefix(), one));
    }

    void run(DefinedFlags defined, List<Finding> findings) {
      KeyProperties properties = new KeyProperties(key, layer.prefix(), value);
      // A key named "flagd" holds feature flag definitions as one JSON text. If it has a JSON
      // content type, it is also split into one property per JSON field. Ignore those, and check
      // the text as a whole.
      boolean isOwnKey = properties.whole().name().equals(FlagDocument.PROPERTY);
      for (StoredClaim claim : isOwnKey ? List.of(properties.whole()) : properties.claims()) {
        String text = claim.property().value();
        if (claim.rank().inDocument() && earlierValues(claim).contains(text)) {
          continue;
        }
        if (claim.name().equals(FlagDocument.PROPERTY)) {
          findings.addAll(ofDefinitions(text));
        } else if (claim.name().startsWith(FlagProperties.PREFIX)) {
          findings.addAll(ofProperty(claim, defined));
        }
      }
    }

    private List<Finding> ofProperty(StoredClaim claim, DefinedFlags defined) {
      String text = claim.property().value();
      Optional<String> doubt =
          isExpanded(text)
              ? Optional.empty()
              : FlagValues.doubt(
                  text, () -> Stream.concat(earlierValues(claim).stream(), otherValues(claim)));
      Optional<String> hidden =
          defined
              .keyThatDefines(claim.name().substring(FlagProperties.PREFIX.length()), layer)
              .map(
                  other ->
                      " has no effect in OpenFeature, because "
                          + other
                          + " defines a flag of that name; change that definition");
      return Stream.concat(doubt.stream(), hidden.stream())
          .map(statement -> warning(claim.name(), claim.name() + statement))
          .toList();
    }

    private boolean isExpanded(String text) {
      return !value.isLiteral() && Literals.isExpanded(text);
    }

    private List<Finding> ofDefinitions(String text) {
      FlagDocument document = FlagDocument.read(text);
      List<String> problems = document.problems();
      if (problems.isEmpty()) {
        return isExpanded(text)
            ? List.of()
            : document
                .warnings()
                .limit(Finding.COUNT_MAX)
                .map(message -> warning(FlagDocument.PROPERTY, message))
                .toList();
      }
      if (isExpanded(text)) {
        return List.of(
            warning(
                FlagDocument.PROPERTY,
                "flagd is valid only if its references make it so: " + problems.get(0)));
      }
      // If the application has no OpenFeature provider, its flagd property may mean something else.
      if (text.indexOf('{') < 0 && !text.contains("variants") && !hasProvider()) {
        return List.of(warning(FlagDocument.PROPERTY, "flagd is not a JSON document of flags"));
      }
      return problems.stream()
          .limit(Finding.COUNT_MAX)
          .map(
              problem -> new Finding(key, FlagDocument.PROPERTY, problem, true, Finding.Topic.FLAG))
          .toList();
    }

    private boolean hasProvider() {
      return check.catalog(layer.owner().target()).versions().stream()
          .limit(1)
          .flatMap(one -> check.cache().parsed(check.store(), one).declarations().stream())
          .anyMatch(Declarations::hasFlagProvider);
    }

    private Finding warning(String property, String message) {
      return new Finding(key, property, message, false, Finding.Topic.FLAG);
    }

    /** Returns the values that this key gave the property before the write. */
    private List<String> earlierValues(StoredClaim claim) {
      return before
          .map(
              one ->
                  claim.rank().inDocument()
                      ? one.valuesOf(claim.name())
                      : List.of(one.whole().property().value()))
          .orElse(List.of());
    }

    /**
     * Returns the values of other keys that set the same property, such as {@code features/x} and
     * {@code features.x}, in this layer and in the application's layer without a profile.
     */
    private Stream<String> otherValues(StoredClaim claim) {
      String path = PropertyName.toPath(claim.name(), true).orElse(claim.name());
      return Stream.of(layer.prefix(), layer.owner().target())
          .flatMap(
              prefix ->
                  Stream.of(path, claim.name(), claim.name().replaceFirst("\\.", "/"))
                      .map(name -> prefix + name))
          .distinct()
          .filter(other -> !other.equals(key))
          .flatMap(other -> stored(Octets.utf8(other)).flatMap(StoredValue::plainText).stream());
    }
  }
}
