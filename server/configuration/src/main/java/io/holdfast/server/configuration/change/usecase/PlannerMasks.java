package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Maps;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.service.Secrecy;
import io.holdfast.server.service.SecretService;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps stored secrets out of the responses to a planner, who may plan keys without being allowed
 * to read them. Only the stored state decides what is a secret, so no request can change that.
 *
 * @param caller the user with their ordinary permissions
 */
record PlannerMasks(AuthState auth, Caller caller, SecretService secrets, RolloutReader reader) {
  private static final KeyRange RESERVED = KeyRange.prefix("holdfast/");
  private static final long PAIR_BYTES = 200;

  /** Returns the keys under a prefix, with their secrets masked. It omits the store's own keys. */
  List<KeyValue> read(KeyRange range) {
    auth.checkKeys(auth.asPlanner(caller), range, AccessKind.READ);
    List<KeyValue> pairs = new ArrayList<>();
    reader
        .view()
        .forEach(
            range,
            true,
            pair -> {
              if (!RESERVED.contains(pair.key())) {
                WorkMeter.hold(PAIR_BYTES + pair.key().length + 2L * pair.value().length);
                pairs.add(pair);
              }
            });
    List<KeyValue> values = pairs.stream().filter(pair -> !isContentType(pair)).toList();
    List<Secrecy> found =
        secrets.classify(
            Caller.CLUSTER,
            Optional.empty(),
            values.stream().flatMap(pair -> stored(Key.of(pair.key()))).toList());
    List<KeyValue> shown =
        new ArrayList<>(pairs.stream().filter(PlannerMasks::isContentType).toList());
    for (int at = 0; at < values.size(); at++) {
      shown.add(masked(values.get(at), found.get(at)));
    }
    return shown;
  }

  private static boolean isContentType(KeyValue pair) {
    return CompanionKey.owner(pair.key()).isPresent();
  }

  private Stream<SecretService.Value> stored(Key key) {
    return MaskedKeys.valuesOf(key, reader.held(key).value(), Optional.empty()).stream();
  }

  private static KeyValue masked(KeyValue pair, Secrecy secrecy) {
    if (!secrecy.isMasked()) {
      return pair;
    }
    String text = Octets.of(pair.value()).text().map(secrecy::mask).orElse(Secrecy.MASK);
    return new KeyValue(
        pair.key(),
        pair.createRevision(),
        pair.modRevision(),
        pair.version(),
        text.getBytes(StandardCharsets.UTF_8),
        pair.leaseId());
  }

  /**
   * Masks each change that involves a stored key with a secret, and removes all expanded values,
   * which could be made of such keys.
   */
  Plan mask(Plan plan) {
    List<SecretService.Value> unreadable =
        plan.applications().stream()
            .flatMap(application -> application.profiles().stream())
            .flatMap(profile -> profile.changes().stream())
            .flatMap(PlannerMasks::keysOf)
            .distinct()
            .map(Key::of)
            .filter(key -> !auth.allows(caller, KeyRange.single(key), AccessKind.READ))
            .flatMap(this::stored)
            .toList();
    Set<String> hidden = MaskedKeys.of(secrets, Caller.CLUSTER, Optional.empty(), unreadable);
    return plan.withChanges(
        change ->
            change.secret() || keysOf(change).anyMatch(hidden::contains)
                ? change.masked()
                : change.unexpanded());
  }

  /** Removes the values that are secrets, or that replace one, unless the user may read them. */
  Map<Octets, Optional<StoredValue>> withoutSecrets(Map<Octets, Optional<StoredValue>> lasting) {
    List<SecretService.Value> unreadable = new ArrayList<>();
    lasting.forEach(
        (name, value) -> {
          Key key = Key.of(name.toByteArray());
          if (!auth.allows(caller, KeyRange.single(key), AccessKind.READ)) {
            stored(key).forEach(unreadable::add);
            value.ifPresent(
                one ->
                    unreadable.add(
                        new SecretService.Value(key.toString(), one.value(), one.contentType())));
          }
        });
    Set<String> hidden = MaskedKeys.of(secrets, Caller.CLUSTER, Optional.empty(), unreadable);
    return Maps.filterKeys(
        lasting, name -> !hidden.contains(Key.of(name.toByteArray()).toString()));
  }

  private static Stream<String> keysOf(Plan.Change change) {
    return Stream.concat(change.before().stream(), change.after().stream())
        .map(Plan.Value::key)
        .filter(key -> !key.isEmpty());
  }
}
