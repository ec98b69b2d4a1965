package io.holdfast.server.undo;

/**
 * How much the undo log keeps. All members must use the same bounds, so other ones need a new
 * feature level.
 */
public record UndoBounds(int layerEntries, long layerBytes, int layers, long totalBytes) {
  public static final UndoBounds DEFAULT = new UndoBounds(1_000, 4L << 20, 10_000, 64L << 20);
}
