package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One key that is to hold something else, or nothing.
 *
 * @param before what it holds; empty if there is no such key
 * @param after what it is to hold; empty if it is to go
 */
record Change(Bytes key, Optional<Held> before, Optional<Held> after) {
  /** That nobody has changed the key since it was looked at. */
  Compare condition() {
    return before
        .map(held -> Compare.unchangedSince(key, held.modRevision()))
        .orElseGet(() -> Compare.missing(key));
  }

  List<Operation> operations() {
    List<Operation> operations = new ArrayList<>();
    if (after.isEmpty()) {
      operations.add(DeleteRequest.of(KeyRange.single(key)));
      if (before.flatMap(Held::contentType).isPresent()) {
        operations.add(DeleteRequest.of(KeyRange.single(Folder.typeKey(key))));
      }
      return operations;
    }
    operations.add(put(key, after.get().value()));
    after
        .get()
        .contentType()
        .ifPresent(type -> operations.add(PutRequest.of(Folder.typeKey(key), type)));
    return operations;
  }

  private PutRequest put(Bytes target, Bytes value) {
    PutRequest request = PutRequest.of(target, value);
    return before.filter(Held::leased).isPresent() ? request.keepingLease() : request;
  }

  /** About how long it is in a request. */
  int size() {
    return key.length() + after.map(held -> held.value().length()).orElse(0);
  }
}
