package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Determines which layers a key belongs to, so that the undo log can record its changes there.
 *
 * <p>A layer's prefix is a root followed by {@code NAME[,PROFILE]/}, as in {@code
 * config/shop,prod/}. The root is the start of the key up to its first path segment {@code
 * config/}, or one of the configured roots. This works on bytes, because it runs for every write.
 *
 * @param roots the root prefixes that were configured in addition to the default
 */
public record RecordedLayers(List<Key> roots) {
  /**
   * The maximum length of a layer's prefix. Longer ones are not recorded, because all are held in
   * memory.
   */
  public static final int PREFIX_BYTES_MAX = 256;

  private static final byte[] DEFAULT_ROOT = "config/".getBytes(StandardCharsets.US_ASCII);

  /** Returns the prefixes of a key's layers; several only if roots are nested. */
  public List<Key> of(byte[] key) {
    List<Key> layers = with(List.of(), key, endOfDefaultRoot(key));
    for (int i = 0; i < roots.size(); i++) {
      byte[] root = roots.get(i).bytes();
      if (startsWith(key, 0, root)) {
        layers = with(layers, key, root.length);
      }
    }
    return layers;
  }

  /**
   * Whether history under a root prefix is recorded without being configured. That is so if its
   * last path segment, and no earlier one, is {@code config/}, as in {@code team/config/}.
   */
  static boolean isDefault(Key root) {
    return endOfDefaultRoot(root.bytes()) == root.bytes().length;
  }

  /** Returns the root of a layer: the part of its prefix before the application's name. */
  static Key rootOf(Key layer) {
    byte[] prefix = layer.bytes();
    int end = prefix.length - 1;
    while (end > 0 && prefix[end - 1] != '/') {
      end--;
    }
    return Key.of(Arrays.copyOf(prefix, end));
  }

  /**
   * Returns a layer's prefix without its profile: {@code config/shop/} for {@code
   * config/shop,prod/}.
   */
  static Key applicationOf(Key layer) {
    byte[] prefix = layer.bytes();
    int end = rootOf(layer).bytes().length;
    while (prefix[end] != '/' && prefix[end] != ',') {
      end++;
    }
    byte[] application = Arrays.copyOf(prefix, end + 1);
    application[end] = '/';
    return Key.of(application);
  }

  /** Returns the key prefix that the layers of an application's profiles share. */
  static Key profilesOf(Key application) {
    byte[] start = application.bytes().clone();
    start[start.length - 1] = ',';
    return Key.of(start);
  }

  static boolean startsWith(byte[] key, int at, byte[] part) {
    int end = at + part.length;
    return end <= key.length && Arrays.equals(key, at, end, part, 0, part.length);
  }

  /** Returns the position after a key's first folder {@code config/}, or -1 if it has none. */
  private static int endOfDefaultRoot(byte[] key) {
    int last = Math.min(key.length, PREFIX_BYTES_MAX) - DEFAULT_ROOT.length;
    for (int at = 0; at <= last; at++) {
      if (key[at] == 'c' && (at == 0 || key[at - 1] == '/') && startsWith(key, at, DEFAULT_ROOT)) {
        return at + DEFAULT_ROOT.length;
      }
    }
    return -1;
  }

  private static List<Key> with(List<Key> layers, byte[] key, int nameStart) {
    int end = nameStart < 0 ? 0 : Math.min(key.length, PREFIX_BYTES_MAX);
    for (int at = Math.max(0, nameStart); at < end; at++) {
      if (key[at] == '/') {
        if (at == nameStart || key[nameStart] == ',') {
          return layers;
        }
        List<Key> more = new ArrayList<>(layers);
        more.add(Key.of(Arrays.copyOf(key, at + 1)));
        return more;
      }
    }
    return layers;
  }
}
