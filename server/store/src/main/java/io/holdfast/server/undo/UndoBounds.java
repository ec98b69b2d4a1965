package io.holdfast.server.undo;

/**
 * The size limits of the undo log. All members must use the same limits, so changing them requires
 * a new feature level.
 */
public record UndoBounds(int layerEntries, long layerBytes, int layers, long totalBytes) {
  public static final UndoBounds DEFAULT = new UndoBounds(1_000, 4L << 20, 10_000, 64L << 20);
}
