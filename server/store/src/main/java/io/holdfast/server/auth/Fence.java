package io.holdfast.server.auth;

import io.holdfast.server.mvcc.Key;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fencing token of an operation with several writes: the keys that another request changes when
 * it supersedes the operation. Each write is applied only while they all have these revisions.
 */
public record Fence(List<Version> versions) {
  public static final Fence NONE = new Fence(List.of());

  /** A key with its modification revision, which is 0 if the key does not exist. */
  public record Version(Key key, long modRevision) {}

  public Fence {
    versions = List.copyOf(versions);
  }

  public List<Key> keys() {
    return versions.stream().map(Version::key).toList();
  }

  /** Returns a fence that holds only while both hold. */
  public Fence and(Fence other) {
    return new Fence(Stream.concat(versions.stream(), other.versions.stream()).distinct().toList());
  }

  /** Returns the fence for the rest of an operation that has itself put these keys. */
  public Fence after(Collection<Key> put, long revision) {
    return new Fence(
        versions.stream()
            .map(one -> put.contains(one.key) ? new Version(one.key, revision) : one)
            .toList());
  }
}
