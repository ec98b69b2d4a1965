package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.plan.SecretKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * One key that is to hold something else, or nothing.
 *
 * @param before what it holds; empty if there is no such key
 * @param after what it is to hold; empty if it is to go
 */
public record Change(Bytes key, Optional<KeyContent> before, Optional<KeyContent> after) {
  /** That nobody has changed the key since it was looked at. */
  Compare condition() {
    return before
        .map(held -> Compare.unchangedSince(key, held.modRevision()))
        .orElseGet(() -> Compare.missing(key));
  }

  /** The same with its condition, for a draft or a large write. */
  public KeyChange conditional() {
    return new KeyChange(
        key,
        after.map(held -> new Value(held.value(), held.contentType())),
        OptionalLong.of(before.map(KeyContent::modRevision).orElse(0L)));
  }

  /** By its name or by the form of a value, which is all that is known with etcd. */
  public boolean looksSecret(Layers layers) {
    return SecretKeys.looksSecret(
        layers, key, Stream.concat(before.stream(), after.stream()).map(KeyContent::value));
  }

  /** A put of its new value, or else of its old one, under any key. */
  KeyChange putAt(Bytes name) {
    return new KeyChange(
        name,
        after.or(() -> before).map(held -> new Value(held.value(), held.contentType())),
        OptionalLong.empty());
  }

  public List<Operation> operations() {
    List<Operation> operations = new ArrayList<>();
    if (after.isEmpty()) {
      operations.add(DeleteRequest.of(KeyRange.single(key)));
      if (before.flatMap(KeyContent::contentType).isPresent()) {
        operations.add(DeleteRequest.of(KeyRange.single(Folder.typeKey(key))));
      }
      return operations;
    }
    operations.add(put(after.get().value()));
    after.get().contentType().ifPresent(type -> operations.add(putType(type)));
    return operations;
  }

  private PutRequest put(Bytes value) {
    PutRequest request = PutRequest.of(key, value);
    return before.filter(KeyContent::leased).isPresent() ? request.keepingLease() : request;
  }

  /** It names the lease, since this key may be new and have none to keep. */
  private PutRequest putType(Bytes type) {
    return PutRequest.of(Folder.typeKey(key), type)
        .withLease(before.map(KeyContent::leaseId).orElse(0L));
  }

  /** Whether the key is only written again, so that it wins over another. */
  boolean keepsContent() {
    return before.isPresent() && after.filter(before.get()::sameAs).isPresent();
  }

  /** Whether it takes a key from the holder of a lease, or brings such a key back for ever. */
  boolean defiesALease() {
    return before.isPresent() != after.isPresent()
        && before.or(() -> after).orElseThrow().hasLeaseHolder();
  }

  /** About how long it is in a request. */
  int size() {
    return key.length() + after.map(held -> held.value().length()).orElse(0);
  }
}
