package io.holdfast.server.transport;

import io.holdfast.server.apply.ClusterLevel;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.input.CommaList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Which etcd version and {@link FeatureLevel} each member says it has. Whoever calls says so for
 * itself, and passes on what it knows of the others: that counts until they call themselves.
 * Thread-safe.
 */
final class PeerVersions {

  private static final int MEMBERS_MAX = 64;
  private static final int HEXADECIMAL = 16;
  private static final Pattern ENTRY = Pattern.compile("([0-9a-f]{1,16})=([0-9A-Za-z.+-]{1,32})");

  private final long self;
  private final Supplier<String> own;
  private final Map<Long, Optional<String>> lastCalls = new HashMap<>();
  private final Map<Long, String> told = new HashMap<>();
  private final Map<Long, String> heard = new HashMap<>();
  private FeatureLevel required = FeatureLevel.BASE;
  private volatile Set<Long> tooOld = Set.of();

  /**
   * @param own what this member serves
   */
  PeerVersions(long self, Supplier<String> own) {
    this.self = self;
    this.own = own;
  }

  /** All that is known, for a call's metadata: {@code 2f=3.6.0,a1=3.7.0}. */
  String asText() {
    Map<Long, String> all = known();
    all.put(self, own.get());
    return all.entrySet().stream()
        .map(entry -> Long.toHexString(entry.getKey()) + "=" + entry.getValue())
        .collect(Collectors.joining(","));
  }

  /**
   * A member has called.
   *
   * @param text what its metadata say, if anything
   */
  synchronized void called(long memberId, Optional<String> text) {
    if (text.equals(lastCalls.put(memberId, text))) {
      return;
    }
    told.put(memberId, ClusterLevel.LEAST.apiVersion());
    for (String word : CommaList.of(text.orElse(""))) {
      Matcher entry = ENTRY.matcher(word);
      if (entry.matches()) {
        said(memberId, Long.parseUnsignedLong(entry.group(1), HEXADECIMAL), entry.group(2));
      }
    }
    findTooOld();
  }

  /** The cluster may use everything up to this level. */
  synchronized void require(FeatureLevel level) {
    required = level;
    findTooOld();
  }

  /** Whether a member has itself told a level below the cluster's. */
  boolean isTooOld(long memberId) {
    return !tooOld.isEmpty() && tooOld.contains(memberId);
  }

  /** Why a member that is too old is refused. */
  synchronized String refusal(long memberId) {
    return "member "
        + Long.toHexString(memberId)
        + " runs a release below the cluster's feature level "
        + required.number()
        + (required == FeatureLevel.FLOOR
            ? ", and has no rolling upgrade: restart all members together with the new release"
            : ": upgrade that member");
  }

  private void findTooOld() {
    tooOld =
        told.keySet().stream()
            .filter(id -> !FeatureLevel.ofVersion(told.get(id)).includes(required))
            .collect(Collectors.toUnmodifiableSet());
  }

  private void said(long callerId, long memberId, String version) {
    if (memberId == callerId) {
      told.put(memberId, version);
    } else if (memberId != self && (heard.containsKey(memberId) || heard.size() < MEMBERS_MAX)) {
      heard.put(memberId, version);
    }
  }

  /** What a member has; empty if nobody has said so. */
  synchronized Optional<String> of(long memberId) {
    return Optional.ofNullable(
        memberId == self ? own.get() : told.getOrDefault(memberId, heard.get(memberId)));
  }

  /** These have left the cluster. */
  synchronized void forget(Set<Long> memberIds) {
    List.of(lastCalls, told, heard).forEach(map -> map.keySet().removeAll(memberIds));
  }

  private synchronized Map<Long, String> known() {
    Map<Long, String> all = new HashMap<>(heard);
    all.putAll(told);
    return all;
  }
}
