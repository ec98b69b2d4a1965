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
import io.holdfast.server.cli.rpc.KeyContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A planned put or delete of one key.
 *
 * @param before its current content; empty if the key does not exist
 * @param after its new content; empty if it is to be deleted
 */
public record Change(Bytes key, Optional<KeyContent> before, Optional<KeyContent> after) {
  /** Returns the condition that the key has not changed since it was read. */
  Compare condition() {
    return before
        .map(held -> Compare.unchangedSince(key, held.modRevision()))
        .orElseGet(() -> Compare.missing(key));
  }

  /** Converts this change to a conditional {@link KeyChange}, for a draft or a large write. */
  public KeyChange conditional() {
    return new KeyChange(
        key,
        after.map(held -> new Value(held.value(), held.contentType())),
        OptionalLong.of(before.map(KeyContent::modRevision).orElse(0L)));
  }

  /**
   * Returns whether the key's name or the form of a value suggests a secret. With an etcd server,
   * which has no schemas, this is the only test available.
   */
  public boolean looksSecret(Layers layers) {
    return SecretKeys.looksSecret(
        layers, key, Stream.concat(before.stream(), after.stream()).map(KeyContent::value));
  }

  /**
   * Returns a put that stores this change's value at the key {@code name}. For a deletion, it
   * stores the old value.
   */
  KeyChange putAt(Bytes name) {
    return new KeyChange(
        name,
        after.or(() -> before).map(held -> new Value(held.value(), held.contentType())),
        OptionalLong.empty());
  }

  /** Returns the lines of the value that differ. */
  public String difference(boolean masked) {
    return LineDifference.of(before.map(KeyContent::value), after.map(KeyContent::value), masked);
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

  /**
   * Returns the put of the companion key that stores this key's content type. It names the lease of
   * the value's key explicitly. "Keep the current lease" would not work, because the companion key
   * may not exist yet.
   */
  private PutRequest putType(Bytes type) {
    return PutRequest.of(Folder.typeKey(key), type)
        .withLease(before.map(KeyContent::leaseId).orElse(0L));
  }

  /**
   * Returns whether the key is rewritten with the same content. That makes it newer than another
   * key that sets the same property, so that its value takes precedence.
   */
  public boolean keepsContent() {
    return before.isPresent() && after.filter(before.get()::sameAs).isPresent();
  }

  /**
   * Returns whether this change would delete a key whose lease a client keeps alive, such as a
   * lock, or would recreate such a key without its lease.
   */
  boolean defiesALease() {
    return before.isPresent() != after.isPresent()
        && before.or(() -> after).orElseThrow().hasLeaseHolder();
  }

  /** Returns the approximate size of this change in a request, in bytes. */
  int size() {
    return key.length() + after.map(held -> held.value().length()).orElse(0);
  }
}
