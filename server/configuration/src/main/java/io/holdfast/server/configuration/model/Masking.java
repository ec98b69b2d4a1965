package io.holdfast.server.configuration.model;

import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.reserved.UnmaskedKeys;
import java.util.List;

/**
 * Decides which values are masked (shown as secrets) only because they are encrypted at rest. An
 * application can be exempted from that (docs/adr/0043). Thread-safe.
 */
public record Masking(MemberContext member) {
  public boolean isEncrypted(Key key) {
    return member.config().encryption().rules().cover(KeyRange.single(key));
  }

  public boolean covers(Key key) {
    return isEncrypted(key)
        && !UnmaskedKeys.cover(
            key.toString(), name -> !keys(KeyRange.single(Key.of(name))).isEmpty());
  }

  /**
   * Returns the prefixes of the applications whose encrypted values are exempt from masking.
   * Includes only those of which the caller may read at least one key.
   */
  public List<String> unmaskedFor(Caller caller) {
    AuthState auth = member.applier().auth();
    return keys(KeyRange.prefix(UnmaskedKeys.PREFIX)).stream()
        .flatMap(pair -> UnmaskedKeys.targetOf(Key.of(pair.key()).toString()).stream())
        .filter(
            target ->
                target.isEmpty()
                    || auth.allowsSome(caller, KeyRange.prefix(target), AccessKind.READ))
        .toList();
  }

  private List<KeyValue> keys(KeyRange range) {
    return member
        .store()
        .inspect(RangeQuery.builder(range).keysOnly(true).build(), bytes -> {})
        .keyValues();
  }
}
