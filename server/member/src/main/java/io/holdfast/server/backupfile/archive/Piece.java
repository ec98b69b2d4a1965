package io.holdfast.server.backupfile.archive;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file in the WAL archive with consecutive log entries that follow a base snapshot. Its name
 * contains its end position, so that a listing suffices to find a revision or a time.
 *
 * @param number the sequence number. Piece 0 has no entries: it ends at the base snapshot, and
 *     marks that as complete
 */
public record Piece(long number, Position end) {
  private static final Pattern NAME =
      Pattern.compile("log-(\\d{10})-i(\\d{1,18})-r(\\d{1,18})-t(\\d{1,18})");

  static Optional<Piece> named(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Position end =
        new Position(
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)),
            Long.parseLong(parts.group(4)));
    return Optional.of(new Piece(Long.parseLong(parts.group(1)), end));
  }

  public String name() {
    return String.format(
        Locale.ROOT, "log-%010d-i%d-r%d-t%d", number, end.index(), end.revision(), end.millis());
  }
}
