package io.holdfast.server.rollout;

import io.holdfast.formats.keys.LayerNames;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The keys of an application: those under a prefix such as {@code config/shop/}, and under the
 * layers of its profiles, such as {@code config/shop,prod/}.
 */
public record Target(String prefix) {
  private static final int CHARS_MAX = 500;
  private static final String INTERNAL = "holdfast/";

  /** Checks what a user has given; throws INVALID_ROLLOUT. */
  public static Target parse(String prefix) {
    Target target = new Target(prefix);
    if (!prefix.endsWith("/") || prefix.length() > CHARS_MAX || target.application().isEmpty()) {
      throw new StoreException(
          EtcdError.INVALID_ROLLOUT,
          "expected a prefix of up to 500 characters that ends with a name and a slash, such as"
              + " config/shop/");
    }
    if (prefix.startsWith(INTERNAL)) {
      throw new StoreException(
          EtcdError.INVALID_ROLLOUT, "the keys under " + INTERNAL + " belong to the store");
    }
    return target;
  }

  private String stem() {
    return prefix.substring(0, prefix.length() - 1);
  }

  /** What precedes the application's name. */
  public String root() {
    return stem().substring(0, stem().lastIndexOf('/') + 1);
  }

  public String application() {
    return stem().substring(stem().lastIndexOf('/') + 1);
  }

  /** What follows the prefixes of reports and of assignments: all applications read one layer. */
  public String readers() {
    return application().equals(LayerNames.SHARED) ? "" : application() + "/";
  }

  /** What the keys of its layers start with. */
  public List<String> prefixes() {
    return List.of(stem() + ",", prefix);
  }

  public List<KeyRange> ranges() {
    return prefixes().stream().map(KeyRange::prefix).toList();
  }

  /** The application's prefix, if this is the layer of a profile. */
  public Target withoutProfile() {
    int comma = prefix.indexOf(',', stem().lastIndexOf('/') + 1);
    return comma < 0 ? this : new Target(prefix.substring(0, comma) + "/");
  }

  /** The layer of a key; empty if it is not one of the application's. */
  public Optional<String> layerOf(Key key) {
    String name = new String(key.bytes(), StandardCharsets.UTF_8);
    int end = name.indexOf('/', stem().length());
    boolean inside =
        ranges().stream().anyMatch(range -> range.contains(key))
            && end >= 0
            && end < name.length() - 1;
    return inside ? Optional.of(name.substring(0, end + 1)) : Optional.empty();
  }
}
