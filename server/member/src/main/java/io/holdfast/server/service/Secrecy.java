package io.holdfast.server.service;

import io.holdfast.formats.keys.SecretLines.Span;
import java.util.List;
import java.util.Set;

/**
 * What is secret in one value.
 *
 * @param secret whether it is or contains a secret, encrypted or not
 * @param encrypted whether it is masked for being encrypted at rest
 * @param properties the names of the secret properties that it sets, without a profile prefix such
 *     as {@code %dev.}
 * @param parts the spans of the text to mask; empty if all of it or none of it is masked
 */
public record Secrecy(boolean secret, boolean encrypted, Set<String> properties, List<Span> parts) {
  /** The text that replaces a secret. */
  public static final String MASK = "••••••••";

  public boolean isMasked() {
    return secret || encrypted;
  }

  public boolean isMaskedWhole() {
    return isMasked() && parts.isEmpty();
  }

  /** Returns the value for display, with its secrets masked. */
  public String mask(String value) {
    if (isMaskedWhole()) {
      return value.isEmpty() ? value : MASK;
    }
    StringBuilder shown = new StringBuilder();
    int end = 0;
    for (Span part : parts) {
      shown.append(value, end, part.from()).append(MASK);
      end = part.to();
    }
    return shown.append(value, end, value.length()).toString();
  }
}
