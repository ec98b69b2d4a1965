package io.holdfast.server.schema.application;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.text.WorkMeter;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A digest of what a plan would list for one list of profiles. It depends on the stored keys alone:
 * it uses no schema, and covers both dialects, so that a deployment does not alter it. Digests are
 * stored, so a change of their computation ends approvals.
 */
public final class DifferenceDigest {
  private static final int DIGEST_CHARS = 32;

  private final Hasher hasher = Hashing.sha256().newHasher();
  private int differences;

  private DifferenceDigest() {}

  /** Empty if no property differs. */
  public static String of(Application before, Application after, List<String> profiles) {
    DifferenceDigest digest = new DifferenceDigest();
    for (Dialect dialect : Dialect.values()) {
      digest.add(dialect.toString());
      digest.differences +=
          WorkMeter.part(
              () ->
                  digest.addAll(
                      Side.of(before, dialect, profiles), Side.of(after, dialect, profiles)));
    }
    return digest.differences == 0
        ? ""
        : digest.hasher.hash().toString().substring(0, DIGEST_CHARS);
  }

  /** Returns how many properties differ. */
  private int addAll(Side before, Side after) {
    SortedSet<String> names = new TreeSet<>(before.config.names());
    names.addAll(after.config.names());
    int count = 0;
    for (String name : names) {
      List<String> from = before.valueOf(name);
      List<String> to = after.valueOf(name);
      if (!from.equals(to)) {
        count++;
        add(name);
        for (List<String> side : List.of(from, to)) {
          hasher.putInt(side.size());
          side.forEach(this::add);
        }
      }
    }
    return count;
  }

  private void add(String text) {
    WorkMeter.spend(text.length());
    hasher.putInt(text.length()).putUnencodedChars(text);
  }

  private record Side(EffectiveConfig config, Function<String, Expansion.Result> expansion) {
    static Side of(Application stored, Dialect dialect, List<String> profiles) {
      EffectiveConfig config = stored.readAs(dialect, true).resolve(dialect.inEffect(profiles));
      return new Side(config, Expansion.partial(config, Optional.empty(), name -> false));
    }

    /** Nothing for an absent property; otherwise its value, and that expanded unless circular. */
    List<String> valueOf(String name) {
      return config
          .listed(name)
          .map(claim -> claim.property().value())
          .map(this::withExpansion)
          .orElse(List.of());
    }

    private List<String> withExpansion(String raw) {
      if (raw.indexOf('$') < 0) {
        return List.of(raw, raw);
      }
      return expansion.apply(raw) instanceof Expansion.Text text
          ? List.of(raw, text.value())
          : List.of(raw);
    }
  }
}
