package io.holdfast.server.backend;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.memory.MemoryPlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.WriteBuffer;

/**
 * Where MVStore keeps its file: on a {@link Disk}, like the log and the snapshots, so that every
 * call which can fail or be cut short passes the same seam. MVStore's own file store does the same
 * through a file channel of its own.
 *
 * <p>It is opened at the version that was synced last, see {@link SyncedMark}.
 *
 * <p>The file is written in chunks, one for each commit. What later commits replace leaves holes in
 * a chunk, and a chunk is free once all of it is replaced, the retention time is over, and the
 * synced version does not need it. Three small steps, each called for, bring space back: sparse
 * chunks are written anew ({@link #rewriteSparse}), chunks at the end move to holes before them
 * ({@link #rewriteTail}), and the free end is cut off ({@link #cutFreeEnd}).
 */
final class DiskFileStore extends RandomAccessStore {
  private static final long FAR_FUTURE_MILLIS = 1L << 45;

  /**
   * What lives in a chunk is moved in one piece, through the heap. Earlier releases wrote larger
   * ones.
   */
  static final long MOVED_BYTES_MAX = MemoryPlan.ofProcess().heapBytes() / 8;

  /** The unit of places and lengths in MVStore's file. */
  static final int BLOCK_BYTES = 4096;

  /** MVStore's name for the time that its times count from. */
  private static final String CREATED = "created";

  /** What the names in MVStore's list of chunks and of the roots of maps begin with. */
  private static final String CHUNK = "chunk.";

  private static final String ROOT = "root.";

  private final Path path;
  private final DiskFile file;
  private final AutoCloseable lock;
  private final boolean timeless;
  private boolean open = true;

  /** The version to open the file at; empty for a new file, or when none is known. */
  private Optional<SyncedPoint> start = Optional.empty();

  /**
   * Chunks up to this version were found by searching the file, because no mark of what was synced
   * lay beside it. They are left where they are until all of them is free: after a power cut their
   * place may have been used again though their ends still look whole.
   */
  private long foundVersion;

  /** What the next rewriting may touch; writing thread only. */
  private Collection<SFChunk> candidates;

  /** How much of MVStore's write buffer the last commit has filled; writing thread only. */
  private int bufferedBytes;

  private DiskFileStore(
      Path path,
      DiskFile file,
      AutoCloseable lock,
      boolean timeless,
      Map<String, Object> settings) {
    super(settings);
    this.timeless = timeless;
    this.path = path;
    this.file = file;
    this.lock = lock;
  }

  /**
   * Opens an existing file and takes its lock.
   *
   * @param timeless whether replaced chunks are free at once: then times play no part and none are
   *     written, so the same writes always make the same file
   * @param mark what was synced last, where that is kept; the file is opened at it
   * @param settings MVStore's own, for its page cache
   * @throws Disk.LockedException when somebody else has the file open
   */
  static DiskFileStore open(
      Disk disk,
      Path path,
      boolean timeless,
      Optional<SyncedMark> mark,
      Map<String, Object> settings)
      throws IOException {
    AutoCloseable lock = disk.lock(path);
    try {
      DiskFileStore store =
          new DiskFileStore(path, disk.open(path, Disk.Mode.WRITE), lock, timeless, settings);
      store.init(path.toString(), false);
      store.setSize(store.file.size());
      if (mark.isPresent()) {
        store.beginAt(mark.get());
      }
      return store;
    } catch (IOException | RuntimeException | Error e) {
      release(lock, e);
      throw e;
    }
  }

  /** Before anything is written the mark must tell that nothing of it counts yet. */
  private void beginAt(SyncedMark mark) throws IOException {
    Optional<SyncedPoint> synced = mark.read();
    if (size() == 0 || synced.equals(Optional.of(SyncedPoint.NOTHING))) {
      if (size() > 0) {
        truncate(0);
      }
      mark.write(SyncedPoint.NOTHING);
    } else if (synced.isPresent()) {
      start = synced;
    } else {
      foundVersion = Long.MAX_VALUE;
    }
  }

  @Override
  public void open(String fileName, boolean readOnly, char[] encryptionKey) {
    throw new UnsupportedOperationException("the file is open from the start");
  }

  @Override
  public RandomAccessStore open(String fileName, boolean readOnly) {
    throw new UnsupportedOperationException("the file is never copied from within");
  }

  /** Later than now when times play no part: all that happens, happens at 0 ms. */
  @Override
  public long getCreationTime() {
    return timeless ? FAR_FUTURE_MILLIS : super.getCreationTime();
  }

  @Override
  public ByteBuffer readFully(SFChunk chunk, long position, int bytes) {
    ByteBuffer target = ByteBuffer.allocate(bytes);
    try {
      if (file.read(target, position) < bytes) {
        throw failure(
            DataUtils.ERROR_READING_FAILED, "reading " + bytes + " bytes at " + position, null);
      }
    } catch (IOException e) {
      throw failure(
          DataUtils.ERROR_READING_FAILED, "reading " + bytes + " bytes at " + position, e);
    }
    readCount.incrementAndGet();
    readBytes.addAndGet(bytes);
    return target.flip();
  }

  @Override
  protected void writeFully(SFChunk chunk, long position, ByteBuffer source) {
    int bytes = source.remaining();
    setSize(Math.max(size(), position + bytes));
    try {
      file.write(source, position);
    } catch (IOException e) {
      throw failure(
          DataUtils.ERROR_WRITING_FAILED, "writing " + bytes + " bytes at " + position, e);
    }
    writeCount.incrementAndGet();
    writeBytes.addAndGet(bytes);
  }

  /** MVStore pads a chunk with what its reused buffer holds, which can be a removed value. */
  @Override
  public WriteBuffer getWriteBuffer() {
    WriteBuffer buffer = super.getWriteBuffer();
    byte[] bytes = buffer.getBuffer().array();
    Arrays.fill(bytes, 0, Math.min(bufferedBytes, bytes.length), (byte) 0);
    return buffer;
  }

  @Override
  public void releaseWriteBuffer(WriteBuffer buffer) {
    bufferedBytes = buffer.limit();
    super.releaseWriteBuffer(buffer);
  }

  @Override
  public void sync() {
    if (!open) {
      return;
    }
    try {
      file.sync();
    } catch (IOException e) {
      throw failure(DataUtils.ERROR_WRITING_FAILED, "syncing", e);
    }
  }

  @Override
  protected void truncate(long sizeBytes) {
    try {
      writeCount.incrementAndGet();
      file.truncate(sizeBytes);
      setSize(Math.min(size(), sizeBytes));
    } catch (IOException e) {
      throw failure(DataUtils.ERROR_WRITING_FAILED, "truncating to " + sizeBytes + " bytes", e);
    }
  }

  /** MVStore would sync here, and the committing thread would wait for it. */
  @Override
  protected void shrinkStoreIfPossible(int minPercent) {}

  /**
   * Opens the file at the version that was synced last. MVStore's own way is to search for the
   * newest one that looks whole, which a power cut can deceive; it is left to files without a mark.
   */
  @Override
  protected void readStoreHeader(boolean recoveryMode) {
    if (start.isEmpty()) {
      super.readStoreHeader(recoveryMode);
      checkNames();
      foundVersion = Math.min(foundVersion, lastChunkVersion());
      return;
    }
    SyncedPoint point = start.get();
    initializeCommonHeaderAttributes(point.createdMillis());
    SFChunk last = readChunkHeaderAndFooter(point.block(), point.chunk());
    if (last == null || last.version != point.version()) {
      throw missing(point.chunk(), point.version());
    }
    setLastChunk(last);
    checkNames();
    for (SFChunk chunk : getChunksFromLayoutMap()) {
      if (!isInPlace(chunk)) {
        if (chunk.maxLenLive > 0) {
          throw missing(chunk.id, chunk.version);
        }
        // Nothing lived in it any more, and later versions were free to use its place.
        chunk.block = 0;
        chunk.len = 0;
      }
    }
    clear();
    for (SFChunk chunk : getChunks().values()) {
      if (isAllocated(chunk)) {
        markUsed(chunk.block * BLOCK_BYTES, chunk.len * BLOCK_BYTES);
      }
      if (chunk.maxLenLive == 0) {
        registerDeadChunk(chunk);
      }
    }
  }

  /**
   * MVStore finds the chunks by walking this list up to the first name of another kind. If a bit
   * has turned in one, it takes the places of those behind it for free, and writes over them.
   *
   * @throws MVStoreException when a name is none that belongs to its entry
   */
  private void checkNames() {
    getLayoutMap()
        .forEach(
            (name, entry) -> {
              boolean belongs =
                  name.startsWith(CHUNK)
                      ? entry.startsWith("chunk:" + name.substring(CHUNK.length()) + ",")
                      : name.startsWith(ROOT) || name.equals(META_ID_KEY);
              if (!belongs) {
                throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_FILE_CORRUPT, "the list of chunks has an entry \"{0}\"", name);
              }
            });
  }

  private boolean isInPlace(SFChunk chunk) {
    SFChunk found = readChunkHeaderAndFooter(chunk.block, chunk.id);
    return found != null && found.version == chunk.version && found.len == chunk.len;
  }

  private MVStoreException missing(int chunk, long version) {
    return DataUtils.newMVStoreException(
        DataUtils.ERROR_FILE_CORRUPT,
        "chunk {0} of version {1}, which was synced, is not in its place",
        chunk,
        version);
  }

  /** What the last commit wrote. To be called while there is none under way. */
  SyncedPoint newestPoint() {
    SFChunk last = lastChunk;
    return last == null
        ? SyncedPoint.NOTHING
        : new SyncedPoint(
            last.version, last.id, last.block, DataUtils.readHexLong(storeHeader, CREATED, 0));
  }

  /** Writes down, for those who find no mark, that the last commit is the newest; and syncs. */
  void finish() {
    writeCleanShutdown();
  }

  /**
   * Gives the free end of the file back. To be called after a sync: everything behind is of no use
   * to the synced version then, as its chunks are pinned.
   */
  void cutFreeEnd() {
    saveChunkLock.lock();
    try {
      long end = 2;
      for (SFChunk chunk : getChunks().values()) {
        if (chunk.block != 0) {
          end = Math.max(end, chunk.block + chunk.len);
        }
      }
      if (open && end * BLOCK_BYTES < size()) {
        truncate(end * BLOCK_BYTES);
      }
    } finally {
      saveChunkLock.unlock();
    }
  }

  /**
   * Writes the oldest chunks that are less full than a percentage anew with the next commit, if all
   * chunks together are. What fits neither into a hole of the file nor into the room behind it
   * stays where it is.
   *
   * @param bytesMax how much to write, about
   * @param roomBytes how much longer the file may get by that
   * @return whether there is something to commit
   */
  boolean rewriteSparse(int percentMin, long bytesMax, long roomBytes) {
    long total = 1;
    long live = 1;
    List<SFChunk> chunks = chunksByBlock();
    long fitting = Math.max(roomBytes, fillable(largestHole(chunks)) * BLOCK_BYTES);
    List<SFChunk> sparse = new ArrayList<>();
    for (SFChunk chunk : chunks) {
      if (chunk.maxLenLive > 0) {
        total += chunk.maxLen;
        live += chunk.maxLenLive;
        if (mayMove(chunk)
            && chunk.maxLenLive <= fitting
            && chunk.maxLenLive * 100 < chunk.maxLen * percentMin) {
          sparse.add(chunk);
        }
      }
    }
    if (live * 100 >= total * percentMin) {
      return false;
    }
    sparse.sort(Comparator.comparingLong(chunk -> chunk.version));
    return rewriteTogether(first(sparse, bytesMax, fitting));
  }

  /**
   * Writes the chunks at the end of the file anew with the next commit, if less than a percentage
   * of the file is taken and there is a hole before them.
   *
   * @param bytesMax how much to write, about
   * @return whether there is something to commit
   */
  boolean rewriteTail(int percentMin, long bytesMax) {
    if (getFillRate() >= percentMin) {
      return false;
    }
    List<SFChunk> chunks = chunksByBlock();
    long fillable = fillable(largestHole(chunks));
    List<SFChunk> tail = new ArrayList<>();
    long blocks = 0;
    for (int i = chunks.size() - 1; i >= 0 && blocks * BLOCK_BYTES < bytesMax; i--) {
      SFChunk chunk = chunks.get(i);
      blocks += chunk.len;
      if (!mayMove(chunk) || blocks > fillable) {
        break;
      }
      if (chunk.maxLenLive > 0) {
        tail.add(chunk);
      }
    }
    return rewriteTogether(tail);
  }

  /** The chunks up to a version that still have a place, oldest first. */
  List<SFChunk> chunksUpTo(long version) {
    List<SFChunk> chunks = chunksByBlock();
    chunks.removeIf(chunk -> chunk.version > version);
    chunks.sort(Comparator.comparingLong(chunk -> chunk.version));
    return chunks;
  }

  /**
   * Overwrites the next free stretch of the file with zeros. No version needs a free block, so this
   * is as safe as writing a chunk there. Writing thread only.
   *
   * @return the block to continue from; empty at the end of the file
   */
  OptionalLong zeroFreeSpace(long fromBlock, int bytesMax) {
    saveChunkLock.lock();
    try {
      long start = Math.max(fromBlock, 2);
      long endBytes = size();
      for (SFChunk chunk : chunksByBlock()) {
        if (chunk.block > start) {
          endBytes = chunk.block * BLOCK_BYTES;
          break;
        }
        start = Math.max(start, chunk.block + chunk.len);
      }
      int bytes = (int) Math.max(0, Math.min(bytesMax, endBytes - start * BLOCK_BYTES));
      if (bytes == 0) {
        return OptionalLong.empty();
      }
      writeFully(null, start * BLOCK_BYTES, ByteBuffer.allocate(bytes));
      return OptionalLong.of(start + (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
    } finally {
      saveChunkLock.unlock();
    }
  }

  /** All that have a place, in the order of their places. */
  private List<SFChunk> chunksByBlock() {
    List<SFChunk> chunks = new ArrayList<>();
    for (SFChunk chunk : getChunks().values()) {
      if (isAllocated(chunk)) {
        chunks.add(chunk);
      }
    }
    chunks.sort(Comparator.comparingLong(chunk -> chunk.block));
    return chunks;
  }

  /** How much of a hole can take pages: what describes the chunks is written along. */
  private static long fillable(long holeBlocks) {
    return Math.max(0, holeBlocks - 2) * 8 / 9;
  }

  /** Bytes of chunks in which nothing lives any more, but whose place is not free yet. */
  long deadBytes() {
    long blocks = 0;
    for (SFChunk chunk : getChunks().values()) {
      if (isAllocated(chunk) && chunk.maxLenLive == 0) {
        blocks += chunk.len;
      }
    }
    return blocks * BLOCK_BYTES;
  }

  @Override
  public Collection<SFChunk> getRewriteCandidates() {
    return candidates;
  }

  boolean rewriteTogether(List<SFChunk> chosen) {
    if (chosen.isEmpty()) {
      return false;
    }
    long bytes = 0;
    for (SFChunk chunk : chosen) {
      bytes += chunk.maxLenLive;
    }
    candidates = chosen;
    try {
      // The chosen ones, however full; those within the retention time are passed over.
      return compact(101, (int) Math.min(bytes, Integer.MAX_VALUE));
    } finally {
      candidates = null;
    }
  }

  /**
   * The first chunks that live bytes of about {@code bytesMax} are in, at least one, and not more
   * than {@code fitting} in all.
   */
  static List<SFChunk> first(List<SFChunk> chunks, long bytesMax, long fitting) {
    long bytes = 0;
    int count = 0;
    while (count < chunks.size()
        && (count == 0 || bytes < bytesMax)
        && bytes + chunks.get(count).maxLenLive <= fitting) {
      bytes += chunks.get(count++).maxLenLive;
    }
    return chunks.subList(0, count);
  }

  /** In blocks; the free end does not count. */
  private static long largestHole(List<SFChunk> byBlock) {
    long largest = 0;
    long end = 2;
    for (SFChunk chunk : byBlock) {
      largest = Math.max(largest, chunk.block - end);
      end = chunk.block + chunk.len;
    }
    return largest;
  }

  private boolean mayMove(SFChunk chunk) {
    return chunk.version > foundVersion && chunk.maxLenLive <= MOVED_BYTES_MAX;
  }

  private static boolean isAllocated(SFChunk chunk) {
    return chunk.block != 0;
  }

  @Override
  public void backup(ZipOutputStream out) {
    throw new UnsupportedOperationException("snapshots are streams of records");
  }

  @Override
  public void close() {
    if (!open) {
      return;
    }
    open = false;
    try {
      file.close();
      lock.close();
    } catch (Exception e) {
      throw failure(DataUtils.ERROR_WRITING_FAILED, "closing", e);
    } finally {
      super.close();
    }
  }

  private MVStoreException failure(int code, String what, Exception cause) {
    String reason = cause == null ? "it is too short" : String.valueOf(cause.getMessage());
    return DataUtils.newMVStoreException(code, "{0} of {1} failed: {2}", what, path, reason, cause);
  }

  private static void release(AutoCloseable lock, Throwable reason) {
    try {
      lock.close();
    } catch (Exception e) {
      reason.addSuppressed(e);
    }
  }
}
