package io.holdfast.server.backupfile.archive;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One restorable sequence in the WAL archive: a complete base snapshot of a member, and the files
 * (pieces) with the log entries that the member applied after it. It is built from the archive's
 * listing, so corruption is detected only when the files are read.
 */
public record Chain(
    ArchiveStore store, ChainName name, List<String> baseParts, List<Piece> pieces) {
  private static final Pattern BASE_PART = Pattern.compile("base-\\d{6}");

  /**
   * Returns the archive's chains (base snapshots with their log entries) whose folder names start
   * with {@code beginning}, oldest first.
   */
  public static List<Chain> allIn(ArchiveStore store, String beginning) throws IOException {
    List<Chain> chains = new ArrayList<>();
    for (ChainName name : ChainName.allIn(store)) {
      if (name.text().startsWith(beginning)) {
        find(store, name).ifPresent(chains::add);
      }
    }
    return chains;
  }

  /**
   * Looks up a base snapshot and its log entries by folder name. Returns empty if it was deleted,
   * or if the snapshot was never completed.
   */
  public static Optional<Chain> find(ArchiveStore store, ChainName name) throws IOException {
    List<String> objects = store.list(name.text());
    List<Piece> pieces = objects.stream().flatMap(one -> Piece.named(one).stream()).toList();
    List<String> parts = objects.stream().filter(BASE_PART.asMatchPredicate()).toList();
    return pieces.isEmpty() || pieces.get(0).number() != 0
        ? Optional.empty()
        : Optional.of(new Chain(store, name, parts, pieces));
  }

  static String basePart(int number) {
    return String.format(Locale.ROOT, "base-%06d", number);
  }

  public Position start() {
    return pieces.get(0).end();
  }

  public Position end() {
    return pieces.get(pieces.size() - 1).end();
  }

  /** Returns whether the chain's files of log entries are numbered without a gap. */
  public boolean isUnbroken() {
    return pieces.get(pieces.size() - 1).number() == pieces.size() - 1;
  }

  /**
   * Reads the base snapshot and all files of log entries, and returns whether their checksums
   * match. Needs no encryption key.
   *
   * @param between called after each file, so that the caller can do urgent work or abort
   */
  boolean isIntact(Interlude between) throws IOException {
    Hasher digest = Hashing.sha256().newHasher();
    byte[] tail = new byte[0];
    for (String part : baseParts) {
      // The base snapshot ends with the SHA-256 of its content, so keep the last 32 bytes out of
      // the digest.
      byte[] bytes = Bytes.concat(tail, read(part));
      int digested = Math.max(0, bytes.length - Hashing.sha256().bits() / Byte.SIZE);
      digest.putBytes(bytes, 0, digested);
      tail = Arrays.copyOfRange(bytes, digested, bytes.length);
      between.run();
    }
    for (int place = 1; place < pieces.size(); place++) {
      try {
        entries(place);
      } catch (IOException corruptOrMissing) {
        return false;
      }
      between.run();
    }
    return Arrays.equals(tail, digest.hash().asBytes());
  }

  /** Reads the log entries of one archive file, given by its index in {@code pieces}. */
  List<ArchivedEntry> entries(int place) throws IOException {
    Piece piece = pieces.get(place);
    Position before = pieces.get(place - 1).end();
    if (piece.end().index() == before.index()) {
      return List.of();
    }
    try {
      List<ArchivedEntry> entries = PieceFormat.decode(name.text(), piece, read(piece.name()));
      if (before.index() + entries.size() != piece.end().index()) {
        throw new IOException("an archive file is missing before " + piece.name());
      }
      return entries;
    } catch (IOException e) {
      throw new IOException(e.getMessage() + "; the preceding files end at " + before, e);
    }
  }

  /**
   * Returns the archived log entry that created a revision, or empty if this chain does not have
   * it.
   */
  Optional<ArchivedEntry> maker(long revision) throws IOException {
    for (int place = 1; place < pieces.size() && revision > start().revision(); place++) {
      if (pieces.get(place).end().revision() >= revision) {
        return entries(place).stream().filter(one -> one.revision() == revision).findFirst();
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the archived log entry with this Raft index; empty if it is not among the entries that
   * were archived after this base snapshot.
   */
  Optional<ArchivedEntry> entry(long index) throws IOException {
    for (int place = 1; place < pieces.size() && index > start().index(); place++) {
      if (pieces.get(place).end().index() >= index) {
        return entries(place).stream().filter(one -> one.entry().index() == index).findFirst();
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether this chain and another one of the WAL archive cover a common period, by the
   * clocks of the members that wrote them.
   */
  boolean overlapsInTime(Chain other) {
    return other.start().millis() <= end().millis() && start().millis() <= other.end().millis();
  }

  /**
   * Returns the log index and revision that the member had reached at a time, which must not be
   * before the base snapshot. For a time after the last archived entry, returns {@link #end}.
   */
  Position at(long millis) throws IOException {
    for (int place = 1; place < pieces.size(); place++) {
      if (pieces.get(place).end().millis() > millis) {
        Position reached = pieces.get(place - 1).end();
        for (ArchivedEntry entry : entries(place)) {
          if (entry.millis() <= millis) {
            reached = entry.position();
          }
        }
        return reached.at(millis);
      }
    }
    return end();
  }

  byte[] read(String object) throws IOException {
    return store
        .get(name.text(), object)
        .orElseThrow(() -> new IOException(object + " is missing"));
  }
}
