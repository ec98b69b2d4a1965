package io.holdfast.server.configuration.manage;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.PromotedKey;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.api.holdfastpb.PromotionResponse;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.property.PropertyUpdate;
import io.holdfast.server.property.RefusedUpdate;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.DefaultTtlLeases;
import io.holdfast.server.service.Secrecy;
import io.holdfast.server.service.SecretService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the changes that copy the values of one folder to another, such as from staging to
 * production. Secrets are neither copied nor overwritten, and temporary values are not copied. Each
 * object is used once, in a {@code ClientWork} task.
 */
public final class Promotion {
  private static final long CHANGE_BYTES = 400;
  private static final int WARNINGS_MAX = 10;
  private static final int NAMED_MAX = 50;

  /** Matches a property reference without a default value. */
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^:{}$]{1,200}+)}");

  /** A value to copy to the target folder, and the source key that it comes from. */
  private record Offer(Octets origin, StoredValue value) {}

  private final PromotionScope scope;
  private final StoreView store;
  private final AuthState auth;
  private final Caller caller;
  private final Findings obstacles = new Findings();
  private Fence fence = Fence.NONE;
  private final SecretService secrets;
  private final PendingRestores restores;
  private final Map<Octets, Optional<StoredValue>> lasting = new TreeMap<>();
  private final Map<Octets, StoredValue> stored = new HashMap<>();
  private final Map<Octets, Offer> offered = new TreeMap<>();
  private final Set<Octets> removed = new TreeSet<>();
  private final Set<Octets> leased = new HashSet<>();
  private final Set<String> secretGroups = new HashSet<>();
  private final Set<String> onlyInSource = new HashSet<>();
  private final List<Change> writes = new ArrayList<>();
  private final PromotionResponse.Builder response = PromotionResponse.newBuilder();

  public Promotion(ManageContext context, StoreView store, Caller caller, PromotionScope scope) {
    this.scope = scope;
    this.store = store;
    this.auth = context.member().applier().auth();
    this.caller = caller;
    for (ApplicationKeys owner : scope.applications()) {
      fence = fence.and(Lifecycle.untilDeleted(store, owner));
      Deletion.refuseWhileUnfinished(store, owner, obstacles);
    }
    this.secrets = context.secrets();
    this.restores = context.restores();
    String layer = scope.layers().prefixOf(scope.target()).orElse(scope.target());
    boolean mayRead =
        auth.isUnrestricted(caller) || auth.allows(caller, KeyRange.prefix(layer), AccessKind.READ);
    stored.putAll(readFolder(mayRead ? layer : scope.target()));
    scope
        .targetLayer()
        .filter(any -> stored.isEmpty())
        .map(Layer::owner)
        .ifPresent(
            owner ->
                context
                    .directory(store, caller)
                    .nearest(owner)
                    .ifPresent(
                        meant ->
                            response.addWarnings(
                                "there is no application %s; did you mean %s?"
                                    .formatted(owner.application(), meant))));
  }

  /** Plans to copy all keys of the source folder to the target folder. */
  public Promotion ofKeys() {
    Map<Octets, StoredValue> source = readFolder(scope.source());
    lasting.putAll(restores.lastingValues(store, caller, List.of(scope.source())));
    lasting.forEach((key, value) -> source.compute(key, (same, temporary) -> value.orElse(null)));
    if (source.isEmpty()) {
      throw new StoreException(
          EtcdError.APPLICATION_STATE,
          "there are no keys under " + Findings.quoted(scope.source()));
    }
    source.forEach((key, value) -> offered.put(scope.inTarget(key), new Offer(key, value)));
    if (scope.request().getReplace()) {
      stored.keySet().stream()
          .filter(key -> scope.isInTarget(key) && !offered.containsKey(key))
          .forEach(removed::add);
    }
    return plan();
  }

  /**
   * Plans to copy the properties that the request names to the target folder, with the effective
   * values that they have under the source's profiles.
   */
  public Promotion ofProperties(PropertiesResponse source, PropertiesResponse target) {
    lasting.putAll(restores.lastingValues(store, caller, source.getLayersList()));
    List<PropertyUpdate.Write> copies;
    try {
      copies = PropertyUpdate.copying(source, target, scope.request().getPropertiesList());
    } catch (RefusedUpdate refusal) {
      throw new StoreException(
          EtcdError.APPLICATION_STATE,
          Findings.quoted(refusal.title()) + ": " + Findings.quoted(refusal.getMessage()));
    }
    Set<String> known =
        Stream.concat(source.getPropertiesList().stream(), target.getPropertiesList().stream())
            .map(one -> PropertyUpdate.groupOf(one.getName(), target))
            .collect(Collectors.toSet());
    scope.request().getPropertiesList().stream()
        .filter(name -> !known.contains(PropertyUpdate.groupOf(name, target)))
        .limit(WARNINGS_MAX)
        .forEach(
            name -> response.addWarnings("neither side has the property " + Findings.quoted(name)));
    String layer = scope.layers().prefixOf(scope.target()).orElse("");
    source
        .getPropertiesList()
        .forEach(one -> onlyInSource.add(Layers.groupOf(layer, one.getName())));
    target
        .getPropertiesList()
        .forEach(one -> onlyInSource.remove(Layers.groupOf(layer, one.getName())));
    Map<String, StoredValue> origins = new HashMap<>();
    for (PropertyUpdate.Write copy : copies) {
      Octets key = Octets.utf8(copy.key());
      if (copy.secret()) {
        secretGroups.add(groupOf(key));
      }
      if (copy.action().equals("copy")) {
        StoredValue origin = origins.computeIfAbsent(copy.source(), this::readKey);
        offered.put(key, new Offer(Octets.utf8(copy.source()), valueOf(copy, origin, key)));
      } else if (stored.containsKey(key)) {
        removed.add(key);
      }
    }
    return plan();
  }

  /**
   * Returns the value and content type to store under the target {@code key} for a copied property.
   * The key keeps its current content type, unless applications would then read the text
   * differently than they read the source value ({@code origin}). For example, they must not expand
   * {@code ${...}} if the source is marked as literal, nor drop a final line break.
   */
  private StoredValue valueOf(PropertyUpdate.Write copy, StoredValue origin, Octets key) {
    String text = copy.value();
    Optional<String> type = Optional.ofNullable(stored.get(key)).flatMap(StoredValue::contentType);
    return new StoredValue(
        Octets.utf8(text),
        PropertyUpdate.contentType(text, origin.isLiteral(), type),
        origin.modRevision());
  }

  private Map<Octets, StoredValue> readFolder(String folder) {
    auth.checkKeys(caller, KeyRange.prefix(folder), AccessKind.READ);
    return read(KeyRange.prefix(folder));
  }

  /**
   * Reads the content type and revision of the key that a promoted property comes from. Permissions
   * are not checked, because the caller has already read that property.
   */
  private StoredValue readKey(String name) {
    Octets key = Octets.utf8(name);
    byte[] end =
        key.concat(Octets.of(CompanionKey.suffix())).concat(Octets.utf8("\0")).toByteArray();
    StoredValue found =
        lasting.containsKey(key)
            ? lasting.get(key).orElse(null)
            : WorkMeter.part(() -> read(KeyRange.of(key.toByteArray(), end)).get(key));
    if (found == null) {
      throw changedMeanwhile();
    }
    return new StoredValue(Octets.EMPTY, found.contentType(), found.modRevision());
  }

  public static StoreException changedMeanwhile() {
    return new StoreException(
        EtcdError.DRAFT_CONFLICT,
        "the source or the target has changed; review the promotion again");
  }

  /**
   * Reads the values in a range with their content types. A content type is stored in a separate
   * key that sorts right after its value's key, and applies only if both have the same revision.
   */
  private Map<Octets, StoredValue> read(KeyRange range) {
    Map<Octets, StoredValue> values = new HashMap<>();
    store.forEach(
        range,
        true,
        pair -> {
          Optional<Octets> owner = CompanionKey.owner(pair.key()).map(Octets::of);
          if (owner.isPresent()) {
            values.computeIfPresent(owner.get(), (key, held) -> withType(held, pair));
            return;
          }
          Octets key = Octets.of(pair.key());
          values.put(
              key, new StoredValue(Octets.of(pair.value()), Optional.empty(), pair.modRevision()));
          if (pair.leaseId() != 0 && !DefaultTtlLeases.contains(pair.leaseId())) {
            leased.add(key);
          }
        });
    return values;
  }

  private static StoredValue withType(StoredValue held, KeyValue type) {
    return held.modRevision() == type.modRevision()
        ? new StoredValue(
            held.value(), Optional.of(Octets.of(type.value()).toString()), held.modRevision())
        : held;
  }

  private Promotion plan() {
    findSecrets();
    Set<Octets> excluded =
        scope.request().getExcludedKeysList().stream()
            .map(Octets::utf8)
            .collect(Collectors.toSet());
    for (Octets key : new TreeSet<>(Sets.union(offered.keySet(), removed))) {
      if (isLeftOut(key) || excluded.contains(key)) {
        offered.remove(key);
        removed.remove(key);
      }
    }
    warnOfOpenReferences();
    offered.values().stream()
        .map(Offer::origin)
        .filter(lasting::containsKey)
        .distinct()
        .limit(WARNINGS_MAX)
        .forEach(
            key ->
                response.addWarnings(
                    Findings.quoted(key.toString())
                        + " has a temporary change, which is left out"));
    Map<Octets, StoredValue> kept = new HashMap<>(stored);
    kept.keySet().removeAll(removed);
    Layers layers = scope.layers();
    KeyUpdate update =
        KeyUpdate.replacing(
            stored,
            KeyUpdate.merged(kept, Maps.transformValues(offered, Offer::value), layers),
            layers);
    Hasher id = Hashing.sha256().newHasher();
    update.changes().forEach((key, value) -> add(key, value, update, id));
    response
        .addAllNotes(update.notes())
        .setOrderConflict(update.conflicts().isEmpty() ? "" : update.describeConflicts())
        .setAtomic(!update.overlaps().isEmpty())
        .setPreviewId(id.hash().toString().substring(0, 24));
    return this;
  }

  /**
   * Finds the properties that must not be copied or overwritten because they are secrets. That
   * applies to every spelling of a name that is secret in either the source or the target folder.
   */
  private void findSecrets() {
    List<Octets> keys = new ArrayList<>();
    List<SecretService.Value> values = new ArrayList<>();
    BiConsumer<Octets, StoredValue> ask =
        (key, held) -> {
          for (Octets place : List.of(key, scope.inSource(key))) {
            keys.add(key);
            values.add(new SecretService.Value(place.toString(), held.value(), held.contentType()));
          }
        };
    offered.forEach((key, offer) -> ask.accept(key, offer.value()));
    Maps.filterKeys(stored, scope::isInTarget).forEach(ask);
    List<Secrecy> answers = secrets.classify(caller, scope.root(), values);
    for (int index = 0; index < answers.size(); index++) {
      Octets key = keys.get(index);
      Secrecy answer = answers.get(index);
      // Every masked value counts as a secret here. That includes values that are masked only
      // because they are encrypted at rest, since any of them may be a secret.
      if (answer.isMasked()) {
        secretGroups.add(groupOf(key));
        String layer = scope.layers().prefixOf(key.toString()).orElse("");
        answer.properties().forEach(name -> secretGroups.add(Layers.groupOf(layer, name)));
      }
    }
  }

  /**
   * Warns if a promoted value refers to a property that is not promoted and that the target lacks.
   */
  private void warnOfOpenReferences() {
    Set<String> missing =
        response.getSecretKeysList().stream()
            .map(name -> groupOf(Octets.utf8(name)))
            .collect(Collectors.toCollection(HashSet::new));
    missing.addAll(onlyInSource);
    Sets.union(stored.keySet(), offered.keySet()).forEach(key -> missing.remove(groupOf(key)));
    offered.forEach(
        (key, offer) -> {
          String layer = scope.layers().prefixOf(key.toString()).orElse("");
          REFERENCE
              .matcher(
                  missing.isEmpty() || offer.value.isLiteral()
                      ? ""
                      : offer.value.value().toString())
              .results()
              .map(found -> found.group(1))
              .filter(name -> missing.contains(Layers.groupOf(layer, name)))
              .findFirst()
              .filter(any -> response.getWarningsCount() < WARNINGS_MAX)
              .ifPresent(
                  name ->
                      response.addWarnings(
                          Findings.quoted(key.toString())
                              + " refers to "
                              + (secretGroups.contains(Layers.groupOf(layer, name))
                                  ? "the secret "
                                  : "")
                              + Findings.quoted(name)
                              + ", which is left out; set it in the target too"));
        });
  }

  /**
   * Returns an identifier that is equal for all spellings of a property and all elements of a list.
   */
  private String groupOf(Octets key) {
    return scope.layers().groupOf(key.toString());
  }

  /**
   * Returns whether the promotion skips a key: a folder marker, a secret, or a new key whose source
   * has a lease. Skipped secrets and leased keys are listed in the response.
   */
  private boolean isLeftOut(Octets key) {
    String name = key.toString();
    // A key that ends with a slash marks a folder, and is not a property.
    if (name.endsWith("/") && scope.layers().prefixOf(name).isPresent()) {
      return true;
    }
    Optional<Offer> offer = Optional.ofNullable(offered.get(key));
    if (secretGroups.contains(groupOf(key))) {
      if (!stored.containsKey(key)
          || offer.filter(one -> one.value.sameAs(stored.get(key))).isEmpty()) {
        response.addSecretKeys(name);
      }
      return true;
    }
    if (!stored.containsKey(key) && offer.filter(one -> leased.contains(one.origin)).isPresent()) {
      response.addLeasedKeys(bytes(key));
      return true;
    }
    return false;
  }

  private void add(Octets key, Optional<StoredValue> value, KeyUpdate update, Hasher id) {
    // An empty value means that the target key is to be deleted. Skip that if the key has a lease,
    // unless it sets a promoted property under another spelling (a/b for a.b) and so could override
    // the promoted value.
    if (value.isEmpty() && leased.contains(key) && !update.duplicates().contains(key)) {
      response.addLeasedKeys(bytes(key));
      return;
    }
    WorkMeter.hold(CHANGE_BYTES + 4L * key.length());
    PromotedKey.Builder change = PromotedKey.newBuilder().setKey(bytes(key));
    if (value.isEmpty()) {
      change.setRequired(!removed.contains(key));
    } else if (update.rewritten().contains(key) || !offered.containsKey(key)) {
      change
          .setSource(bytes(key))
          .setSourceRevision(stored.get(key).modRevision())
          .setRequired(true);
    } else {
      Offer offer = offered.get(key);
      change.setSource(bytes(offer.origin)).setSourceRevision(offer.value.modRevision());
      if (scope.request().getPropertiesCount() > 0 || lasting.containsKey(offer.origin)) {
        change.setValue(textOf(offer)).setContentType(offer.value.contentType().orElse(""));
      }
    }
    long modRevision = stored.containsKey(key) ? stored.get(key).modRevision() : 0;
    byte[] encoded = change.build().toByteArray();
    id.putInt(encoded.length).putBytes(encoded).putLong(modRevision);
    response.addChanges(change);
    writes.add(
        new Change(
            Key.of(key.toByteArray()),
            Optional.empty(),
            value.map(Value::of),
            OptionalLong.of(modRevision)));
  }

  private static String textOf(Offer offer) {
    return offer
        .value
        .value()
        .text()
        .orElseThrow(
            () ->
                new StoreException(
                    EtcdError.APPLICATION_STATE,
                    Findings.quoted(offer.origin.toString())
                        + " has a temporary value in place of a binary one; promote it after the"
                        + " deadline"));
  }

  private static ByteString bytes(Octets key) {
    return ByteString.copyFrom(key.toByteArray());
  }

  public ChangeSet changes() {
    return new ChangeSet(0, 0, writes);
  }

  /** Returns the draft to create. Its note tells the reviewers which secrets are left out. */
  public NewDraft draft() {
    PromotionRequest request = scope.request();
    String message = Findings.quoted("Promote " + scope.source() + " to " + scope.target());
    String note =
        "the promotion has left out these keys, because they hold secrets: "
            + Texts.list(response.getSecretKeysList(), NAMED_MAX);
    return new NewDraft(
        request.getDraft(),
        scope.targetLayer().orElseThrow().owner().target(),
        request.getMessage().isEmpty() ? message : request.getMessage(),
        false,
        response.getSecretKeysCount() == 0 ? "" : note);
  }

  public PromotionResponse.Builder response() {
    return response;
  }

  /** Returns the fence for creating the draft. Throws if an application is being deleted. */
  public Fence fence() {
    obstacles.requireNone();
    return fence;
  }
}
