package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.SecretReferences.Reference;
import io.holdfast.server.configuration.check.application.SecretRule;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.service.Secrecy;
import io.holdfast.server.service.SecretService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Implements {@link SecretService}, which classifies secrets for other features and the REST API.
 * Thread-safe.
 */
public record StoredSecrets(MemberContext member, SchemaCache cache) implements SecretService {
  /**
   * The prefix under which the values of drafts and uploads are stored. These keys do not show the
   * property names, so all their values count as secrets.
   */
  private static final String DRAFT_DATA = RecordKeys.FOLDER + "rollouts/data/";

  private static final long STEPS_MAX = 600_000_000;
  private static final long RESULT_BYTES = 100;
  private static final long PART_BYTES = 100;
  private static final int ROOTS_MAX = 8;
  private static final Secrecy TOO_LARGE = new Secrecy(true, false, Set.of(), List.of());
  private static final SecretRule NAMES_ONLY =
      new SecretRule(new ApplicationKeys("", Layer.SHARED), Application.Context.NONE, List.of());

  @Override
  public List<Secrecy> classify(Caller caller, Optional<String> root, List<Value> values) {
    Batch batch =
        new Batch(PinnedView.of(member.store()), new Viewer(member.applier().auth(), caller), root);
    boolean incomplete = Limit.attempt(STEPS_MAX, () -> batch.addReferences(values)).isPresent();
    List<Secrecy> found = each(values, value -> incomplete ? TOO_LARGE : batch.classify(value));
    for (int at = 0; at < values.size(); at++) {
      String key = values.get(at).key();
      if (batch.mayUse(key) && cache.isMaskedByEncryption(key)) {
        Secrecy plain = found.get(at);
        found.set(at, new Secrecy(plain.secret(), true, plain.properties(), List.of()));
      }
    }
    return found;
  }

  private static Secrecy guess(Value value, String layer) {
    KeyProperties properties =
        new KeyProperties(value.key(), layer, StoredValue.of(value.bytes(), value.contentType()));
    return new ValueSecrets(properties, value.bytes(), NAMES_ONLY).find(name -> List.of(), false);
  }

  private static List<Secrecy> each(List<Value> values, Function<Value, Secrecy> decision) {
    List<Secrecy> found = new ArrayList<>(values.size());
    WorkMeter.hold(RESULT_BYTES * values.size());
    Limit.attempt(
        2 * STEPS_MAX,
        () -> {
          for (Value value : values) {
            Secrecy[] one = {TOO_LARGE};
            Limit.attempt(STEPS_MAX, () -> one[0] = decision.apply(value));
            WorkMeter.hold(heapBytes(one[0]));
            found.add(one[0]);
          }
        });
    WorkMeter.hold(found.stream().mapToLong(StoredSecrets::heapBytes).sum());
    while (found.size() < values.size()) {
      found.add(TOO_LARGE);
    }
    return found;
  }

  private static long heapBytes(Secrecy one) {
    return PART_BYTES * (one.parts().size() + one.properties().size());
  }

  private final class Batch {
    private final StoreView store;
    private final Viewer viewer;
    private final Optional<String> root;
    private final Map<String, Boolean> declaring = new HashMap<>();

    /**
     * The property names that secrets in this batch refer to with {@code ${...}}, by application.
     */
    private final Map<ApplicationKeys, Set<String>> referenced = new HashMap<>();

    /**
     * The secret rule of the last application used. Only one is kept, as it holds parsed schemas.
     */
    private Optional<SecretRule> latest = Optional.empty();

    Batch(StoreView store, Viewer viewer, Optional<String> root) {
      this.store = store;
      this.viewer = viewer;
      this.root = root;
    }

    /**
     * Whether the caller may read or write a key. If not, whether its value is a secret is decided
     * without the secret properties that its application has declared. The answer would otherwise
     * reveal those declarations to the caller.
     */
    boolean mayUse(String key) {
      KeyRange range = KeyRange.single(Key.of(key));
      return viewer.mayRead(range) || viewer.mayWrite(range);
    }

    void addReferences(List<Value> values) {
      Map<ApplicationKeys, List<Reference>> byOwner = new HashMap<>();
      for (Value value : values) {
        if (value.bytes().toString().contains("${") && mayUse(value.key())) {
          layerOf(value.key())
              .ifPresent(
                  layer ->
                      byOwner
                          .computeIfAbsent(layer.owner(), first -> new ArrayList<>())
                          .addAll(SecretReferences.in(value.key(), layer.prefix(), typed(value))));
        }
      }
      byOwner.forEach(
          (owner, references) -> {
            Set<String> names =
                WorkMeter.part(() -> SecretReferences.reachedFrom(references, ruleOf(owner)));
            resolve(owner).owners().forEach(one -> namesFor(one).addAll(names));
          });
    }

    private Set<String> namesFor(ApplicationKeys owner) {
      return referenced.computeIfAbsent(owner, first -> new HashSet<>());
    }

    Secrecy classify(Value value) {
      if (value.key().startsWith(DRAFT_DATA)) {
        return new Secrecy(true, false, Set.of(), List.of());
      }
      if (!mayUse(value.key())) {
        return guess(value, Layer.of(value.key()).map(Layer::prefix).orElse(""));
      }
      Optional<Layer> layer = layerOf(value.key());
      if (layer.isEmpty()) {
        return guess(value, "");
      }
      KeyProperties properties = new KeyProperties(value.key(), layer.get().prefix(), typed(value));
      return new ValueSecrets(properties, value.bytes(), ruleOf(layer.get().owner()))
          .find(name -> neighbor(value.key(), name), true);
    }

    private ApplicationKeys resolve(ApplicationKeys owner) {
      return new NamedLayers(store).resolve(owner);
    }

    private SecretRule ruleOf(ApplicationKeys application) {
      if (latest.filter(rule -> rule.place().equals(application)).isEmpty()) {
        ApplicationKeys owner = resolve(application);
        Set<String> names = namesFor(owner);
        latest =
            Optional.of(
                cache.secretRule(
                    store,
                    owner,
                    cache
                        .secretsOf(store, viewer, owner)
                        .or(claim -> SecretReferences.includes(names, claim.name()))));
      }
      return latest.orElseThrow();
    }

    /**
     * Pairs a value with the content type by which to parse it when searching it for secrets.
     * Callers do not always supply the content type. So if the text may be a document such as YAML,
     * but neither the key's name nor the supplied type says so, the key's stored content type is
     * used.
     */
    private StoredValue typed(Value value) {
      boolean mayBeDocument =
          value.bytes().toString().chars().anyMatch(sign -> sign == ':' || sign == '=');
      Optional<String> type = value.contentType();
      if (mayBeDocument && StoredDocument.of(value.key(), type).isEmpty()) {
        type =
            stored(value.key())
                .flatMap(StoredValue::contentType)
                .filter(one -> StoredDocument.of(value.key(), Optional.of(one)).isPresent())
                .or(value::contentType);
      }
      return StoredValue.of(value.bytes(), type);
    }

    /**
     * Returns the value of a sibling key, whose last segment is that of {@code name}. For example,
     * the key {@code a/value} and the name {@code a.name} give the value of {@code a/name}.
     */
    private List<String> neighbor(String key, String name) {
      int start = Math.max(key.lastIndexOf('.'), key.lastIndexOf('/')) + 1;
      return stored(key.substring(0, start) + name.substring(name.lastIndexOf('.') + 1)).stream()
          .map(value -> value.value().toString())
          .toList();
    }

    private Optional<StoredValue> stored(String key) {
      Octets name = Octets.utf8(key);
      return Optional.ofNullable(KeyState.read(viewer.restrict(store), name).values().get(name));
    }

    private Optional<Layer> layerOf(String key) {
      return Planner.layerOf(cache.index(), root, Octets.utf8(key))
          .or(() -> Planner.isInternal(key) ? Optional.empty() : declaredLayerOf(key));
    }

    /**
     * Finds the layer of a key that is not under the default prefix {@code config/}. It tries the
     * key's parent prefixes, shortest first, and takes the first that belongs to an application
     * with declared secrets.
     */
    private Optional<Layer> declaredLayerOf(String key) {
      int end = 0;
      for (int count = 0; count < ROOTS_MAX && (count == 0 || end > 0); count++) {
        Optional<Layer> layer = Layer.of(key, key.substring(0, end)).filter(this::hasDeclarations);
        if (layer.isPresent()) {
          return layer;
        }
        end = key.indexOf('/', end) + 1;
      }
      return Optional.empty();
    }

    private boolean hasDeclarations(Layer layer) {
      ApplicationKeys owner = resolve(layer.owner());
      return owner.isReadByOthers()
          ? hasKeys(SchemaKey.PREFIX + layer.root())
          : owner.owners().stream()
              .anyMatch(
                  one -> hasKeys(new SchemaKey(one.target(), SchemaKey.Kind.SECRET, "").key()));
    }

    private boolean hasKeys(String prefix) {
      return declaring.computeIfAbsent(prefix, first -> KeySearch.hasKey(store, prefix));
    }
  }
}
