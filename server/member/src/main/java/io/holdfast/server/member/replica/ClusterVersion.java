package io.holdfast.server.member.replica;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An etcd cluster version: major and minor, without the patch number. */
public record ClusterVersion(int major, int minor) implements Comparable<ClusterVersion> {
  private static final Pattern VERSION =
      Pattern.compile(
          "(0|[1-9]\\d{0,8})\\.(0|[1-9]\\d{0,8})(\\.(0|[1-9]\\d*)([-+][0-9A-Za-z.+-]+)?)?");

  public static Optional<ClusterVersion> parse(String text) {
    Matcher parts = VERSION.matcher(text);
    return parts.matches()
        ? Optional.of(
            new ClusterVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
        : Optional.empty();
  }

  /** Returns the previous minor version, the only one that a cluster can be downgraded to. */
  public ClusterVersion before() {
    return new ClusterVersion(major, minor - 1);
  }

  public boolean isBefore(ClusterVersion other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(ClusterVersion other) {
    return major == other.major
        ? Integer.compare(minor, other.minor)
        : Integer.compare(major, other.major);
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
