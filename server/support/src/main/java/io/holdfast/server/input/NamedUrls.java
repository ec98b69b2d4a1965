package io.holdfast.server.input;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The members of a cluster as {@code --initial-cluster} lists them. */
public final class NamedUrls {
  private NamedUrls() {}

  /**
   * Peer URLs by member's name; a name may stand there several times.
   *
   * @param text {@code name=url,name=url}
   * @throws IllegalArgumentException with what is wrong and how to write it instead
   */
  public static SortedMap<String, List<MemberUrl>> parse(String text) {
    SortedMap<String, List<MemberUrl>> members = new TreeMap<>();
    Set<MemberUrl> seen = new HashSet<>();
    for (String part : CommaList.of(text)) {
      int equals = part.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(
            "expected a comma-separated list of name=http://host:port");
      }
      MemberUrl url = MemberUrl.parse(part.substring(equals + 1).strip());
      if (!seen.add(url)) {
        throw new IllegalArgumentException("two entries have the same URL");
      }
      members.computeIfAbsent(part.substring(0, equals).strip(), k -> new ArrayList<>()).add(url);
    }
    return members;
  }
}
