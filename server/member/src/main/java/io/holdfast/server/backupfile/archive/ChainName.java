package io.holdfast.server.backupfile.archive;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a chain's folder in the WAL archive. A chain is a base snapshot with the log entries
 * after it. The name has the cluster ID, the member name, the start time and a random number, so
 * that no two writers share a folder.
 */
public record ChainName(String text, String cluster, Instant begun) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern NAME =
      Pattern.compile("([0-9a-f]{1,16})-[\\w-]+-(\\d{8}T\\d{6}\\.\\d{3}Z)-[0-9a-f]{1,8}");

  public static ChainName of(long clusterId, String member, Instant begun, int random) {
    String cluster = Long.toHexString(clusterId);
    String text =
        String.join("-", cluster, inName(member), TIME.format(begun), Integer.toHexString(random));
    return new ChainName(text, cluster, begun);
  }

  /** Returns whether the member with this name wrote this archive folder. */
  public boolean isOf(String member) {
    return text.startsWith(String.join("-", cluster, inName(member), TIME.format(begun)));
  }

  private static String inName(String member) {
    return member.replaceAll("[^\\w-]", "_");
  }

  /**
   * Returns the names of all chains (base snapshots with their log entries) in an archive,
   * including incomplete ones, oldest first.
   */
  public static List<ChainName> allIn(ArchiveStore store) throws IOException {
    return store.folders().stream()
        .flatMap(folder -> parse(folder).stream())
        .sorted(Comparator.comparing(ChainName::begun))
        .toList();
  }

  private static Optional<ChainName> parse(String folder) {
    Matcher parts = NAME.matcher(folder);
    try {
      return parts.matches()
          ? Optional.of(
              new ChainName(folder, parts.group(1), Instant.from(TIME.parse(parts.group(2)))))
          : Optional.empty();
    } catch (DateTimeParseException foreign) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
