package io.holdfast.server.backupfile;

/** The numbers of the format. */
final class BackupFormat {
  /** Facts about the backup itself: name and text. No bucket of the state has this kind. */
  static final int KIND_OF_FACTS = Integer.MAX_VALUE;

  static final int BLOCK_BYTES = 512;
  static final int DIGEST_BYTES = 32;

  private BackupFormat() {}

  /** Zeros that make a stream end with a block. */
  static int paddingBytes(long streamBytes) {
    return (int) ((BLOCK_BYTES - streamBytes % BLOCK_BYTES) % BLOCK_BYTES);
  }
}
