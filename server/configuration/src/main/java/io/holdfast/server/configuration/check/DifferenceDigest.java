package io.holdfast.server.configuration.check;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.EffectModel.Difference;
import io.holdfast.server.configuration.check.EffectModel.NewValue;
import io.holdfast.server.configuration.check.EffectModel.State;
import io.holdfast.server.configuration.check.application.Expansion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A hash of the changes to an application's effective properties under one list of profiles.
 *
 * <p>It depends only on the stored keys: it uses no schema and covers both Spring's and SmallRye
 * Config's rules, so deploying the application does not alter it. Approvals store these hashes, so
 * changing the computation invalidates existing approvals.
 */
public final class DifferenceDigest {
  private static final int DIGEST_CHARS = 32;

  private final Hasher hasher = Hashing.sha256().newHasher();
  private final Set<String> expiring = new TreeSet<>();
  private int differences;

  private DifferenceDigest() {}

  public static Difference of(State before, State after, List<String> profiles) {
    DifferenceDigest digest = new DifferenceDigest();
    for (Dialect dialect : Dialect.values()) {
      digest.add(dialect.toString());
      digest.differences +=
          WorkMeter.part(
              () ->
                  digest.addAll(
                      Side.of(before, dialect, profiles), Side.of(after, dialect, profiles)));
    }
    String hash = digest.hasher.hash().toString().substring(0, DIGEST_CHARS);
    return new Difference(digest.differences == 0 ? "" : hash, digest.expiring);
  }

  /**
   * Returns a hash of the new value of each property that differs between two states. Unlike the
   * digest of a whole change, these hashes are not stored, so their computation may change.
   */
  public static List<NewValue> newValues(State before, State after, List<String> profiles) {
    List<NewValue> values = new ArrayList<>();
    for (Dialect dialect : Dialect.values()) {
      Side from = Side.of(before, dialect, profiles);
      Side to = Side.of(after, dialect, profiles);
      SortedSet<String> names = new TreeSet<>(from.config.names());
      names.addAll(to.config.names());
      for (String name : names) {
        Optional<Value> value = to.valueOf(name);
        if (!value.equals(from.valueOf(name))) {
          DifferenceDigest digest = new DifferenceDigest();
          digest.add(dialect + " " + profiles);
          digest.add(value);
          values.add(new NewValue(name, digest.hasher.hash().toString()));
        }
      }
    }
    return values;
  }

  /** Adds all properties that differ to the digest, and returns their number. */
  private int addAll(Side before, Side after) {
    SortedSet<String> names = new TreeSet<>(before.config.names());
    names.addAll(after.config.names());
    List<String> leased = new ArrayList<>();
    int count = 0;
    for (String name : names) {
      Optional<Value> from = before.valueOf(name);
      Optional<Value> to = after.valueOf(name);
      if (!from.equals(to)) {
        count++;
        add(name);
        add(from);
        add(to);
        to.filter(Value::leased).ifPresent(any -> leased.add(name));
      }
    }
    if (!leased.isEmpty()) {
      expiring.addAll(leased);
      addSuccessors(after, leased);
    }
    return count;
  }

  /**
   * Adds to the digest every stored value of the given properties, including overridden values.
   * These properties depend on a key with a lease, and when the lease expires, an overridden value
   * takes effect. The properties that the values refer to are added too.
   */
  private void addSuccessors(Side side, List<String> names) {
    Dialect dialect = side.config.dialect();
    Map<String, List<StoredClaim>> byRoot =
        side.config.claims().stream()
            .collect(Collectors.groupingBy(one -> dialect.root(one.name())));
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(names);
    while (!open.isEmpty()) {
      String root = dialect.root(open.remove());
      if (!seen.add(root)) {
        continue;
      }
      Dependencies references = new Dependencies();
      for (StoredClaim claim :
          byRoot.getOrDefault(root, List.of()).stream()
              .sorted(StoredClaim.STRONGEST_FIRST)
              .toList()) {
        add(claim.name());
        add(claim.property().value());
        hasher.putBoolean(side.leasedKeys.contains(claim.property().key()));
        references.scan(claim.property().value());
      }
      Set<String> next = new TreeSet<>(references.referenced().orElse(byRoot.keySet()));
      next.forEach(name -> WorkMeter.spend(name.length()));
      open.addAll(next);
    }
  }

  private void add(String text) {
    WorkMeter.spend(text.length());
    hasher.putInt(text.length()).putUnencodedChars(text);
  }

  private void add(Optional<Value> side) {
    hasher.putBoolean(side.isPresent());
    side.ifPresent(
        value -> {
          add(value.raw);
          add(value.expanded.orElse(""));
          hasher.putBoolean(value.expanded.isPresent()).putBoolean(value.leased);
        });
  }

  /**
   * The value of a property.
   *
   * @param expanded the value with its {@code ${...}} references resolved; empty if they are
   *     circular
   * @param leased whether its key, or the key of a property that it refers to, has a lease
   */
  private record Value(String raw, Optional<String> expanded, boolean leased) {}

  private record Side(
      EffectiveConfig config,
      Set<String> leasedKeys,
      Predicate<String> leased,
      Function<String, Expansion.Result> expansion) {
    static Side of(State stored, Dialect dialect, List<String> profiles) {
      EffectiveConfig config =
          stored.keys().readAs(dialect, true).resolve(dialect.inEffect(profiles));
      Predicate<String> leased =
          name ->
              !stored.leased().isEmpty()
                  && (dialect == Dialect.SPRING ? config.placeholder(name) : config.winner(name))
                      .filter(claim -> stored.leased().contains(claim.property().key()))
                      .isPresent();
      // Expansion.partial normally takes a test for secret properties, and flags each expanded
      // value that uses one as "secret". Here it gets a test for properties whose key has a lease,
      // so the flag means "depends on a leased key" instead.
      return new Side(
          config, stored.leased(), leased, Expansion.partial(config, Optional.empty(), leased));
    }

    Optional<Value> valueOf(String name) {
      return config.listed(name).map(claim -> valueOf(claim.property().value(), leased.test(name)));
    }

    private Value valueOf(String raw, boolean ownLease) {
      if (raw.indexOf('$') < 0) {
        return new Value(raw, Optional.of(raw), ownLease);
      }
      return expansion.apply(raw) instanceof Expansion.Text text
          ? new Value(raw, Optional.of(text.value()), ownLease || text.secret())
          : new Value(raw, Optional.empty(), ownLease);
    }
  }
}
