package io.holdfast.server.cli.certificate;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One version of the directory in which {@code holdfast init} generates a cluster's files (the
 * cluster folder). Each {@code holdfast cluster} command that changes the folder adds a version, so
 * that an outdated copy of the folder can be detected.
 *
 * @param id distinguishes changes that were made to different copies of the folder
 */
public record Generation(long number, String id) {
  /**
   * The file that lists all versions of the cluster folder, the current one last. It is in {@code
   * admin} and in each member's folder, and {@code install-member} reads it too.
   */
  public static final Path FILE = Path.of("generation");

  private static final Pattern LINE = Pattern.compile("generation (\\d{1,18}) (\\p{XDigit}{16})");

  /**
   * Returns the next version of a cluster's generated files. It has a random ID, and a number that
   * is one higher than the highest in {@code earlier}.
   */
  public static Generation after(Collection<Generation> earlier) {
    return new Generation(
        earlier.stream().mapToLong(Generation::number).max().orElse(0) + 1,
        HexFormat.of().toHexDigits(new SecureRandom().nextLong()));
  }

  /**
   * Parses the first cluster folder version in a text, in the form that {@link #toString} writes.
   */
  public static Optional<Generation> find(String text) {
    Matcher parts = LINE.matcher(text);
    return parts.find()
        ? Optional.of(new Generation(Long.parseLong(parts.group(1)), parts.group(2)))
        : Optional.empty();
  }

  /**
   * Returns the content of {@link #FILE}: one line, {@code generation NUMBER ID}, for each version
   * of the cluster's generated files, oldest first.
   */
  public static String list(Collection<Generation> all) {
    return all.stream()
        .sorted(Comparator.comparingLong(Generation::number))
        .map(one -> one + "\n")
        .collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return "generation " + number + " " + id;
  }
}
