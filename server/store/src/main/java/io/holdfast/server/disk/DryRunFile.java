package io.holdfast.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The content of a file on a {@link DryRunDisk}: the real bytes, overlaid by written pages. */
final class DryRunFile implements DiskFile {
  private static final int PAGE_BYTES = 16 * 1024;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final Optional<DiskFile> real;
  private final NavigableMap<Long, byte[]> pages = new TreeMap<>();
  private long sizeBytes;

  /** How much of the real file has not been truncated. */
  private long realBytes;

  /** A new, empty file. */
  DryRunFile() {
    real = Optional.empty();
  }

  DryRunFile(Disk disk, Path file) throws IOException {
    real = Optional.of(disk.open(file, Disk.Mode.READ));
    realBytes = real.get().size();
    sizeBytes = realBytes;
  }

  @Override
  public synchronized int read(ByteBuffer target, long position) throws IOException {
    long at = position;
    while (target.hasRemaining() && at < sizeBytes) {
      int offset = (int) (at % PAGE_BYTES);
      int length =
          (int) Math.min(Math.min(target.remaining(), PAGE_BYTES - offset), sizeBytes - at);
      target.put(page(at / PAGE_BYTES), offset, length);
      at += length;
    }
    return (int) (at - position);
  }

  @Override
  public synchronized void write(ByteBuffer source, long position) throws IOException {
    long at = position;
    while (source.hasRemaining()) {
      int offset = (int) (at % PAGE_BYTES);
      int length = Math.min(source.remaining(), PAGE_BYTES - offset);
      byte[] page = page(at / PAGE_BYTES).clone();
      source.get(page, offset, length);
      // Preallocated WAL segments take no memory.
      pages.put(at / PAGE_BYTES, Arrays.equals(page, ZEROS) ? ZEROS : page);
      at += length;
      sizeBytes = Math.max(sizeBytes, at);
    }
  }

  private byte[] page(long number) throws IOException {
    byte[] written = pages.get(number);
    long start = number * PAGE_BYTES;
    if (written != null || start >= realBytes) {
      return written == null ? ZEROS : written;
    }
    byte[] page = new byte[PAGE_BYTES];
    real.orElseThrow()
        .read(ByteBuffer.wrap(page, 0, (int) Math.min(PAGE_BYTES, realBytes - start)), start);
    return page;
  }

  @Override
  public void sync() {}

  @Override
  public synchronized long size() {
    return sizeBytes;
  }

  @Override
  public synchronized void truncate(long newBytes) {
    if (newBytes >= sizeBytes) {
      return;
    }
    sizeBytes = newBytes;
    realBytes = Math.min(realBytes, newBytes);
    pages.tailMap(newBytes / PAGE_BYTES, false).clear();
    byte[] last = pages.get(newBytes / PAGE_BYTES);
    if (last != null) {
      Arrays.fill(last, (int) (newBytes % PAGE_BYTES), PAGE_BYTES, (byte) 0);
    }
  }

  /** The content outlives each use; {@link #release} ends it. */
  @Override
  public void close() {}

  void release() throws IOException {
    if (real.isPresent()) {
      real.get().close();
    }
  }
}
