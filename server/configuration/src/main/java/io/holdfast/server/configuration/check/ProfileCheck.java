package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.CreationRecord;
import io.holdfast.server.configuration.model.DeclaredProfiles;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Refuses a key, an approval rule or a webhook that names a profile outside the {@link
 * DeclaredProfiles}. Deletes are not checked. Thread-safe.
 */
public record ProfileCheck(
    MemberContext member, ClientWork work, ApplicationDirectory.Source directories)
    implements WriteCheck {
  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest request, Next next) {
    // The urgent writes of the store complete or undo a change that has passed this check.
    if (!(request.command() instanceof Operation write)
        || request.requester().has(Exemption.URGENT)) {
      return next.proceed(request);
    }
    List<Command.Put> puts = Write.allPuts(write);
    if (puts.stream().noneMatch(ProfileCheck::mayNameProfile)
        || PinnedView.retrying(() -> new Lookups(PinnedView.of(member.store())).accept(puts))) {
      return next.proceed(request);
    }
    Caller viewer = request.requester().viewer();
    return work.admit(
            viewer,
            WriteCost.requestBytes(write),
            () -> work.run(viewer, request::isGone, store -> checked(request, store, puts)))
        .thenCompose(next::proceed);
  }

  private static boolean mayNameProfile(Command.Put put) {
    String key = put.key().toString();
    return Layer.hasProfile(key)
        || ProfileNames.mayBeIn(key)
        || key.startsWith(Webhook.DEFINITIONS)
        || DocumentCheck.isDocument(put);
  }

  /** Accepts the usual writes from the key index alone, which keeps them in their order. */
  private static final class Lookups {
    private final StoreView store;
    private final CreatedLayers layers;
    private final Map<String, Boolean> existing = new HashMap<>();

    Lookups(StoreView store) {
      this.store = store;
      this.layers = new CreatedLayers(store);
    }

    boolean accept(List<Command.Put> puts) {
      return puts.stream().filter(ProfileCheck::mayNameProfile).allMatch(this::accept);
    }

    private boolean accept(Command.Put put) {
      String key = subjectOf(put);
      Optional<Layer> layer = checkedLayerOf(key);
      if (layer.isEmpty()) {
        return !key.startsWith(Webhook.DEFINITIONS);
      }
      ApplicationKeys owner = layer.get().owner();
      Set<String> named = new TreeSet<>(layer.get().profile().stream().toList());
      PropertyName.of(key.substring(layer.get().prefix().length()))
          .ifPresent(name -> named.addAll(ProfileNames.named(name)));
      return !DocumentCheck.isDocument(put)
          && named.stream()
              .map(owner::layer)
              .allMatch(one -> existing.computeIfAbsent(one, any -> KeySearch.hasKey(store, one)));
    }

    /** Returns the layer of a key, if it belongs to a created application or is shared. */
    Optional<Layer> checkedLayerOf(String key) {
      return layers.layerOf(key).filter(layer -> layers.isCreatedOrShared(layer.owner()));
    }
  }

  /** Returns the prefix that an approval rule protects, and otherwise the key itself. */
  private static String subjectOf(Command.Put put) {
    String key = put.key().toString();
    return key.startsWith(ApplicationDirectory.APPROVAL_RULES)
        ? key.substring(ApplicationDirectory.APPROVAL_RULES.length())
        : key;
  }

  private WriteRequest checked(WriteRequest request, StoreView stored, List<Command.Put> puts) {
    StoreView store = request.preview().map(preview -> preview.over(stored)).orElse(stored);
    DeclaredProfiles declared =
        new DeclaredProfiles(member, directories, store, request.requester().viewer());
    Lookups lookups = new Lookups(store);
    Set<Key> written = puts.stream().map(Command.Put::key).collect(Collectors.toSet());
    Map<ApplicationKeys, Set<String>> named = new LinkedHashMap<>();
    Map<Octets, StoredValue> values = KeyState.EMPTY.after(new Write(puts, List.of())).values();
    for (Command.Put put : puts) {
      if (put.key().toString().startsWith(Webhook.DEFINITIONS)) {
        Webhook.decode(new String(put.value(), StandardCharsets.UTF_8))
            .ifPresent(hook -> check(hook, declared));
      }
      lookups
          .checkedLayerOf(subjectOf(put))
          // A transaction that creates an application declares the profiles that it names.
          .filter(layer -> !written.contains(CreationRecord.keyOf(layer.owner())))
          .ifPresent(
              layer ->
                  named
                      .computeIfAbsent(layer.owner(), first -> new TreeSet<>())
                      .addAll(WorkMeter.part(() -> addedBy(put, layer, values, store))));
    }
    named.forEach(declared::requireForWrite);
    return request;
  }

  private static void check(Webhook hook, DeclaredProfiles declared) {
    ApplicationKeys.ofTarget(hook.target())
        .ifPresentOrElse(
            place -> declared.requireForWrite(place, hook.profiles()),
            () -> declared.requireOfAny(hook.profiles()));
  }

  /** Returns the profiles that a put names, except those that its key has named before. */
  private static Set<String> addedBy(
      Command.Put put, Layer layer, Map<Octets, StoredValue> values, StoreView store) {
    Octets key = Octets.of(put.key().bytes());
    if (!values.containsKey(key)) {
      return Set.of();
    }
    StoredValue value = new StoredValue(Octets.of(put.value()), values.get(key).contentType(), 0);
    Set<String> added = profilesIn(layer, Map.of(Octets.utf8(subjectOf(put)), value));
    if (!added.isEmpty() && StoredDocument.of(key.toString(), value.contentType()).isPresent()) {
      added.removeAll(profilesIn(layer, KeyState.read(store, key).values()));
    }
    return added;
  }

  private static Set<String> profilesIn(Layer layer, Map<Octets, StoredValue> keys) {
    Application application = new Application(layer.owner(), new TreeMap<>(keys));
    Set<String> names = new TreeSet<>();
    for (Dialect dialect : Dialect.values()) {
      application.readAs(dialect, true).profiles(any -> true).forEach(names::addAll);
    }
    return names;
  }
}
