package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.rest.http.Problem;

/**
 * A key that people can name: UTF-8 without the character NUL. What NUL follows in the store's
 * order is free for the key's companion, which keeps the content type; see {@link ContentTypes}.
 */
public record KeyName(String text) {
  private static final ByteString SUFFIX = ByteString.copyFrom(CompanionKey.suffix());

  static KeyName of(String text) {
    if (text.isEmpty()) {
      throw Problem.of(EtcdError.KEY_NOT_PROVIDED, false);
    }
    checkPrefix(text);
    return new KeyName(text);
  }

  /** What every key that begins with it must obey too. */
  public static void checkPrefix(String text) {
    if (text.indexOf('\0') >= 0) {
      throw Problem.badRequest("invalid-key", "Keys in the REST API must not contain NUL.");
    }
  }

  ByteString bytes() {
    return ByteString.copyFromUtf8(text);
  }

  KeyRange range() {
    return KeyRange.single(bytes().toByteArray());
  }

  ByteString companion() {
    return bytes().concat(SUFFIX);
  }

  /** What a companion's name has behind its key's. */
  public static ByteString companionSuffix() {
    return SUFFIX;
  }

  public static boolean isCompanion(ByteString key) {
    return key.endsWith(SUFFIX);
  }

  /** Whether {@code companion} keeps the content type of {@code key}. */
  public static boolean isCompanionOf(ByteString companion, ByteString key) {
    return companion.size() == key.size() + SUFFIX.size()
        && companion.startsWith(key)
        && isCompanion(companion);
  }
}
